# What the drills teach. A drill's `lesson` names one of these; its questions are asked when the drill is over.
front-door:
  en: >-
    A desk never talks to the database. It asks its application server's HttpServer (haproxy), which passes each request to one of two
    identical programs, CE00 and CE01. One program may fail unnoticed; without the HttpServer, neither can be reached.
  zh: 窗口不直接连数据库，而是访问应用服务器上的 HttpServer（haproxy），由它把请求分给 CE00、CE01 两个相同的程序。坏一个程序不影响业务；HttpServer 一停，两个程序都连不上。
  questions:
    - ask: {en: "The wards are down, but the outpatient desks still work. Where do you look first?", zh: 住院停了，门诊正常。先查哪里？}
      right: {en: "At the wards' application server", zh: 住院应用服务器}
      wrong: [{en: At the database, zh: 数据库}, {en: At the disk array, zh: 磁盘阵列}]
      why: {en: "Wards and outpatients share the database and the disks, so those must be working.", zh: 数据库和磁盘是两边共用的，门诊正常就说明它们没坏。}
    - ask: {en: "Only CE00 stops. What do the desks notice?", zh: 只有 CE00 停了，窗口会怎样？}
      right: {en: Next to nothing, zh: 几乎没有感觉}
      wrong: [{en: Half of them stop, zh: 一半窗口停办}, {en: All of them stop, zh: 全部停办}]
      why: {en: The HttpServer sends every request to CE01., zh: HttpServer 会把请求都转给 CE01。}
root-cause:
  en: >-
    A restart clears what is in a program's memory. It does not undo a changed file, a full disk or a locked account.
    If a fault comes back, read the log and ask what was changed last.
  zh: 重启只能清掉程序内存里的问题，改过的文件、写满的磁盘、锁定的账号都不会因此复原。故障反复出现时，先看日志，再问最近改过什么。
  questions:
    - ask: {en: "The error is back a minute after a restart. What next?", zh: 重启一分钟后又报错，下一步做什么？}
      right: {en: Read the log and look for the last change, zh: 看日志，查最近的变更}
      wrong: [{en: Restart the whole server, zh: 重启整台服务器}, {en: Call the hardware engineer, zh: 请硬件工程师}]
      why: {en: "The cause survived one restart, and will survive the next.", zh: 这次重启没消除原因，下次也不会。}
redundancy:
  en: >-
    The two database servers form a cluster: the active node has the database open, and the standby node takes over within seconds if it fails.
    That covers one failure only. No department notices a lost standby, so the person on duty has to.
  zh: 两台数据库服务器组成集群：主节点运行数据库，主节点一坏，备节点几秒内自动接管。但这只能扛住一次故障。备节点坏了科室不会察觉，只能靠值班人员发现。
  questions:
    - ask: {en: "The standby node is dead and every desk works. How urgent is it?", zh: 备节点坏了，窗口都正常。急不急？}
      right: {en: Have it repaired now, zh: 立即报修}
      wrong: [{en: It can wait until a department calls, zh: 等科室来电再说}, {en: Open the emergency server, zh: 启用应急服务器}]
      why: {en: "Patients are served, but the next failure would stop the whole hospital.", zh: 业务虽然正常，但再坏一台就是全院停办。}
    - ask: {en: "Who starts the database on the standby when the active node dies?", zh: 主节点宕机后，由谁在备节点上启动数据库？}
      right: {en: The cluster software, zh: 集群软件}
      wrong: [{en: The person on duty, zh: 值班人员}, {en: "The vendor's engineer", zh: 厂商工程师}]
      why: {en: The failover is automatic. People restore the redundancy afterwards., zh: 接管是自动的，人的任务是事后恢复冗余。}
service-first:
  en: >-
    Restore the service first, and repair afterwards. Application servers keep no data and are all built alike, so any of them can serve any
    department. The desks do not move by themselves: they have to be told the other address.
  zh: 先恢复业务，再修设备。应用服务器不存数据，配置完全相同，任何一台都能为任何科室服务。但窗口不会自动切换，必须通知科室改用另一个地址。
  questions:
    - ask: {en: "The wards' application server is dead. Whom do you call first?", zh: 住院应用服务器宕机，第一个电话打给谁？}
      right: {en: "The wards, to use the other server", zh: 病区，让他们改用另一台}
      wrong: [{en: "The vendor, for a repair", zh: 厂商，报修}, {en: "The cashiers, to stop work", zh: 收费处，让他们停止收费}]
      why: {en: "A change of address takes a minute, and a repair may take hours.", zh: 改地址只要一分钟，维修可能要几小时。}
    - ask: {en: "Where are the orders that were saved before it died?", zh: 宕机前已保存的医嘱在哪里？}
      right: {en: Safe in the database, zh: 在数据库里，没有丢}
      wrong: [{en: On the dead server, zh: 在坏掉的服务器上}, {en: They must be entered again, zh: 需要重新录入}]
      why: {en: A desk gets its confirmation only after the database has stored the order., zh: 数据库保存之后，窗口才会收到确认。}
fencing:
  en: >-
    A silent server may not be dead. If it woke up and wrote to the shared disks while its partner did too (split brain), the data would be
    destroyed. So the partner first cuts its power, and only then opens the database. This is called fencing.
  zh: 不应答的服务器未必真的停了。万一它醒来，与另一台同时写共享磁盘（脑裂），数据就毁了。所以另一台先把它强制断电，确认后才打开数据库，这叫隔离（fencing）。
  questions:
    - ask: {en: "Why does the cluster switch a frozen server off?", zh: 集群为什么要把死机的服务器断电？}
      right: {en: So that it cannot write to the shared disks, zh: 防止它再写共享磁盘}
      wrong: [{en: To repair it by a restart, zh: 靠重启把它修好}, {en: To keep it from overheating, zh: 防止它过热}]
      why: {en: Two servers that write to the same files destroy the database., zh: 两台服务器同时写同一批文件，会毁掉数据库。}
    - ask: {en: "The cluster cannot make sure that the silent server is stopped. What should it do?", zh: 无法确认失联的服务器已经停止时，集群应该怎么做？}
      right: {en: "Wait, even though the desks are down", zh: 宁可窗口停办，也要等待}
      wrong: [{en: Open the database anyway, zh: 照样打开数据库}, {en: Switch fencing off, zh: 关闭隔离功能}]
      why: {en: "An outage is temporary; the loss of data is permanent.", zh: 停办总能恢复，数据毁了就找不回来。}
quorum:
  en: >-
    A node that starts alone cannot tell whether its partner is off, or is running the database behind a broken cable. So after a cold start it
    waits until it has seen the partner. Start from the bottom up: disks, both database servers, then the applications.
  zh: 单独启动的节点分不清另一台是关着，还是正运行着数据库、只是线断了。所以冷启动后它要等到对方出现才工作。开机顺序自下而上：磁盘阵列、两台数据库服务器、应用服务器。
  questions:
    - ask: {en: "After a blackout you start one node, and the database stays closed. What next?", zh: 停电后只开了一台，数据库没有打开。怎么办？}
      right: {en: Start the other node, zh: 把另一台也开机}
      wrong: [{en: Start the database by hand, zh: 手工启动数据库}, {en: Restart the applications, zh: 重启应用程序}]
      why: {en: "The node waits on purpose, so that the database is never open twice.", zh: 它是有意在等，以免两边同时打开数据库。}
    - ask: {en: "What is switched on first?", zh: 最先开什么？}
      right: {en: The disk array, zh: 磁盘阵列}
      wrong: [{en: The database servers, zh: 数据库服务器}, {en: The application servers, zh: 应用服务器}]
      why: {en: Each layer needs the one below it., zh: 每一层都依赖下面一层。}
leftovers:
  en: >-
    A cluster obeys what it was last told. A ban, standby or maintenance mode, or a stray program does no harm on the day it is left behind,
    and blocks the failover weeks later. End all maintenance with `crm_mon -1` and a trial switchover.
  zh: 集群只按最后的设置行事。检修留下的禁令、standby、维护模式或多余的程序，当天毫无影响，几周后却会挡住接管。每次检修结束都要看 `crm_mon -1`，并试切换一次。
  questions:
    - ask: {en: "One node is dead and the sound one does not take over. What helps the patients soonest?", zh: 一台宕机，好的那台却不接管。怎样最快恢复业务？}
      right: {en: Find what holds the sound node back, zh: 查明是什么挡住了好的那台}
      wrong: [{en: Wait for the repair, zh: 等坏的那台修好}, {en: Restart the applications, zh: 重启应用程序}]
      why: {en: A setting is undone in seconds., zh: 撤销一项设置只要几秒。}
    - ask: {en: "What proves that the standby can take over?", zh: 怎样证明备节点能接管？}
      right: {en: A trial switchover, zh: 试切换一次}
      wrong: [{en: It answers ping, zh: 能 ping 通}, {en: Its power lamp is on, zh: 电源灯亮着}]
      why: {en: Only a switchover uses everything that a failover needs., zh: 只有真正切换，才会用到接管所需的全部条件。}
shared-data:
  en: >-
    There are two database servers, but only one database on one set of disks. A failover cures a server's fault.
    A fault in the data or the shared disks moves to the other node with them.
  zh: 数据库服务器有两台，数据库和磁盘却只有一套。接管只能解决服务器自身的故障；数据或共享磁盘的问题会跟着到另一台上。
  questions:
    - ask: {en: "The same error occurs on both nodes. What is the likely cause?", zh: 两台上报同样的错，原因多半是什么？}
      right: {en: Something that they share, zh: 两台共用的东西}
      wrong: [{en: Two broken mainboards, zh: 两块主板都坏了}, {en: "A desk's PC", zh: 窗口的电脑}]
      why: {en: One common cause is far more likely than two separate ones., zh: 一个共同的原因，远比两处同时损坏常见。}
mirror:
  en: >-
    The disk array has every part twice, and writes every block to two disks. After one failure it goes on, but unprotected until the part is
    replaced and the mirror is rebuilt. That is why the plan takes a backup before the repair.
  zh: 磁盘阵列的部件都是双份，每个数据块同时写入两块硬盘。坏一个部件业务照常，但在换件并重建镜像之前没有任何保护。所以预案要求先备份、再维修。
  questions:
    - ask: {en: "When are the data protected again?", zh: 数据什么时候才重新有保护？}
      right: {en: When the rebuild has finished, zh: 镜像重建完成时}
      wrong: [{en: When the new disk is in, zh: 新硬盘插入时}, {en: When the desks work, zh: 窗口能办业务时}]
      why: {en: A new disk is empty., zh: 新硬盘是空的。}
    - ask: {en: "Does the mirror bring back a table that was deleted by mistake?", zh: 误删的表能靠镜像找回吗？}
      right: {en: "No, that takes a backup", zh: 不能，要靠备份}
      wrong: [{en: "Yes, from the second disk", zh: 能，从第二块硬盘}, {en: "Yes, from the standby node", zh: 能，从备节点}]
      why: {en: The deletion is mirrored too., zh: 删除操作同样会被镜像。}
fresh-copy:
  en: >-
    The emergency server is only as good as its last nightly copy of the main database. The copy fails silently, and cannot be made once the
    main system is down. Check its age every morning.
  zh: 应急服务器顶不顶用，取决于最近一次夜间拷贝。拷贝失败时没有人会察觉，等主系统停了再拷就来不及了。每天早上都要查看拷贝的时间。
  questions:
    - ask: {en: "The copy is three days old and the main system is well. When do you make a new one?", zh: 拷贝是三天前的，主系统正常。什么时候重新拷贝？}
      right: {en: Now, zh: 现在}
      wrong: [{en: When the main system fails, zh: 等主系统故障时}, {en: At the weekend, zh: 周末}]
      why: {en: "The export needs a working main database, and causes no downtime.", zh: 导出要求主库正常，而且不需要停机。}
second-system:
  en: >-
    The emergency server is a separate system with last night's data, for outpatients only. Its day has to be merged into the main database
    later. So it starts with empty business tables and with every sequence raised by 100,000: all its rows are new, and no number is used twice.
  zh: 应急服务器是一套独立的系统，只有昨夜的数据，只供门诊使用。当天的业务事后要并回主库，所以启用前先清空业务表、把所有序列加 100000：这样表里全是新业务，编号也不会与主库重复。
  questions:
    - ask: {en: "Why are the sequences raised?", zh: 为什么要把序列调大？}
      right: {en: The main system has issued numbers since the copy, zh: 拷贝之后主系统又用掉了一些编号}
      wrong: [{en: To make the server faster, zh: 为了提高速度}, {en: To make room on the disk, zh: 为了腾出磁盘空间}]
      why: {en: Otherwise two patients would have the same number at the merge., zh: 否则并库时会出现两位患者同号。}
    - ask: {en: "Does the emergency server know this morning's registrations?", zh: 应急服务器上有今天早上的挂号吗？}
      right: {en: None of them, zh: 都没有}
      wrong: [{en: All of them, zh: 都有}, {en: Those that were paid, zh: 只有已缴费的}]
      why: {en: Its copy was made at night. Nurses go by the time on the slip., zh: 拷贝是夜里做的，护士要按挂号单上的时间排队。}
offline:
  en: >-
    Without a network, no system keeps prices equal and numbers unique, so people must. The information centre approves one price list for all
    cashiers, and every paper form has a number of its own, by which it is entered exactly once after the recovery.
  zh: 断网之后，没有系统来保证价格一致、编号唯一，只能靠人。信息中心为所有收费电脑批准同一版价表；每张手工单都有唯一的编号，恢复后凭号补录，不重不漏。
  questions:
    - ask: {en: "One cashier's PC shows an older price list. What do you do?", zh: 有台收费电脑的价表是旧版，怎么办？}
      right: {en: "Have it load the newest, then approve it", zh: 先装入最新版，再批准}
      wrong: [{en: Approve it to save time, zh: 抢时间，直接批准}, {en: Use the old list everywhere, zh: 全部改用旧版}]
      why: {en: Every wrong price has to be settled with a patient afterwards., zh: 每收错一笔，事后都要找患者退补。}
    - ask: {en: "The forms run out. What do you do?", zh: 手工单用完了，怎么办？}
      right: {en: "Print more, from the next unused number", zh: 从下一个未用的编号起加印}
      wrong: [{en: Photocopy a blank one, zh: 复印一张空白的}, {en: Print the same pack again, zh: 把原来那份再印一遍}]
      why: {en: Two forms with one number cannot be told apart later., zh: 两张单据同号，补录时就分不清了。}
one-primary:
  en: >-
    The standby is a copy in another building that follows the primary's redo. Only one of the two may accept work. A switchover closes the primary
    first, and loses nothing. A failover does not wait for it: what the standby has not received is lost, although its numbers are printed on paper.
  zh: 备库是放在另一栋楼里的副本，靠主库的重做日志保持同步，两者只能有一个办理业务。计划切换先关闭主库，不丢数据；故障切换不等主库，备库没收到的业务会丢失，而这些业务的编号已经印在单据上了。
  questions:
    - ask: {en: "The main site does not answer. What comes before a failover?", zh: 主站点没有应答，故障切换之前先做什么？}
      right: {en: Make sure that the pair is off, zh: 确认双机已断电}
      wrong: [{en: Restart the standby, zh: 重启备库}, {en: Redirect the clients, zh: 让客户端改连}]
      why: {en: "If only the link is cut, both sites would take payments.", zh: 如果只是线路中断，两边会同时收费。}
    - ask: {en: "Redo transport stopped an hour ago. What would a failover lose?", zh: 日志传输一小时前就停了，此时故障切换会丢失什么？}
      right: {en: The work of that hour, zh: 这一小时的业务}
      wrong: [{en: Nothing, zh: 什么也不丢}, {en: Only unfinished transactions, zh: 只丢未提交的事务}]
      why: {en: "No client notices a stopped transport, so the lag must be monitored.", zh: 传输停止时客户端毫无感觉，所以必须监控延迟。}
scan:
  en: >-
    A logon has two steps. The client asks a SCAN address for a service, and is redirected to the VIP of the node that runs it.
    So the connect string must name SCAN, and every client must reach the VIPs of both nodes. A mistake may show only at the next failover.
  zh: 登录分两步：客户端先向 SCAN 地址请求服务，再被转到运行该服务的节点的 VIP。所以连接串要写 SCAN，而且每个客户端都要能连通两个节点的 VIP。配错了，往往到下次切换才暴露。
  questions:
    - ask: {en: "Which addresses must a firewall open for an application server?", zh: 防火墙要为应用服务器放行哪些地址？}
      right: {en: All SCAN addresses and both VIPs, zh: 全部 SCAN 地址和两个 VIP}
      wrong: [{en: Only the SCAN addresses, zh: 只放行 SCAN 地址}, {en: "Only the active node's VIP", zh: 只放行主节点的 VIP}]
      why: {en: "SCAN redirects to whichever node has the service.", zh: 服务在哪个节点，SCAN 就转到哪个节点。}
    - ask: {en: "A dead node's VIP has moved to the other node. What does it do there?", zh: 宕机节点的 VIP 漂到了另一台上，它在那里做什么？}
      right: {en: It refuses clients at once, zh: 立即拒绝连接}
      wrong: [{en: It serves new clients, zh: 接受新的连接}, {en: It keeps the old sessions, zh: 保持原有会话}]
      why: {en: "A refused client tries its next address without waiting for a time-out.", zh: 客户端被拒绝后会马上尝试下一个地址，不必等到超时。}
