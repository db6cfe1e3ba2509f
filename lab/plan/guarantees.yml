# The refusals and side effects that a hospital's own commands need. The runbooks for real servers print them above each command.
# A key is how a command of the replica begins. When one of the lab's programs or roles gets a new safeguard, add it here.
systemctl stop haproxy: &stop
  en: The application stops, and does not restart by itself.
  zh: 应用停止，且不会自行重启。
systemctl start ce@00:
  en: The application starts, and a test transaction through it commits.
  zh: 应用启动，且经它办理的测试业务能够提交。
systemctl restart ce@00: &restart
  en: The application restarts with new connections, and a test transaction through it commits.
  zh: 应用重启并重新建立连接，且经它办理的测试业务能够提交。
/opt/his/programs restart: *restart
/opt/his/programs stand-by: *stop
/opt/his/programs check:
  en: It starts nothing. It fails unless the application is installed and could start.
  zh: 不启动任何程序；应用未安装或不具备启动条件时，必须报错。
lab-engine probe:
  en: It commits a test row through this node's own listener, or fails within seconds.
  zh: 经本节点自己的监听器提交一条测试记录，否则在数秒内报错。
systemctl stop pacemaker:
  en: The database closes cleanly, and does not move to the other node.
  zh: 数据库正常关闭，且不会转移到另一节点。
crm_resource --ban:
  en: The service moves to the other node, and no committed work is lost.
  zh: 服务转移到另一节点，且不丢失已提交的业务。
crm_resource --clear:
  en: This node can take over again.
  zh: 本节点重新具备接管能力。
expdp:
  en: It exports one moment, and overwrites no earlier backup.
  zh: 按同一时间点导出，且不覆盖以前的备份。
impdp:
  en: It changes no schema in use, and imports no jobs, database links or triggers.
  zh: 不改动在用的模式，不导入作业、数据库链接和触发器。

systemctl start --no-block emergency-nightly:
  en: >-
    It refuses while the emergency system is in use or has unmerged work, while another copy runs, or if either server lacks space.
    It exports the present primary as of one moment, and checks the dump's size and checksum after the transfer. The copy's jobs and
    database links stay off. The previous copy and its dump stay until objects and rows are compared with the main database; if a
    table has far fewer rows than the night before, until a person confirms that. A failed, late or missing copy alerts the person on duty.
  zh: >-
    应急系统在用或有未并库的业务、另一次同步正在进行、任一服务器空间不足时，拒绝执行。按同一时间点导出当前主库，传输后核对文件大小和校验和。副本的作业和数据库链接保持停用。
    对象和数据行与主库核对一致之前，保留上一份副本及其导出文件；某张表的行数比前一晚明显减少时，保留到有人确认为止。同步失败、超时或未执行，都要向值班人员告警。
lab-emergency status:
  en: It shows the copy's time, whether it is verified, whether an import runs, and any unmerged work.
  zh: 显示副本的时间、是否通过验证、是否正在导入，以及有无未并库的业务。
lab-emergency declare:
  en: >-
    It records who, when, and which copy. It refuses a copy that was changed after its verification, or is older than that of the
    last emergency. It asks before it accepts a stale copy, or a main database that answers. It blocks the nightly copy.
  zh: 记录决定人、时间和所用副本。副本在验证后被改动，或比上次应急所用的更旧时，拒绝执行；副本过期或主库仍有应答时，须经确认。此后阻止夜间同步。
lab-emergency empty:
  en: It refuses on the main database, and from the opening until the merge is complete. It keeps patients, prices and stock.
  zh: 在主库上，以及从开放到并库完成期间，拒绝执行。保留患者、价表和库存。
lab-emergency raise-sequences:
  en: >-
    Every sequence ends above all numbers that the main system, paper or an earlier emergency has used; an old copy may need more than
    100,000. A second run raises none twice.
  zh: 每个序列都高于主系统、纸质单据和以往应急期间发出的所有号码；副本较旧时，加 100000 可能不够。再次执行不会重复调高。
lab-emergency open:
  en: It refuses until steps G and H are complete, and deletes nothing. Only outpatient work is admitted, and the merge can find all of it.
  zh: 步骤G、H完成之前拒绝执行，且不删除任何数据。只允许办理门诊业务，并库时能识别出全部这些业务。
lab-emergency invoice-number: &invoice
  en: It changes only this cashier's number, and refuses one that is already used.
  zh: 只修改该收费员的发票号，并拒绝已用过的号码。
lab-emergency close:
  en: No client can write afterwards, even after a reboot. It deletes nothing.
  zh: 此后任何客户端都不能写入，重启后也是如此。不删除任何数据。
lab-emergency merge:
  en: >-
    It refuses while the emergency system is open. It carries the work of all days, with its patients, registrations, prescriptions,
    refunds and stock. Each operation arrives whole, marked, and once, even after an interruption. It overwrites no work of the main
    system, lists each conflict, and deletes nothing. It raises the main sequences and invoice numbers above the emergency's.
  zh: 应急系统尚未关闭时拒绝执行。导回应急期间各天的业务，包括患者、挂号、处方、退费和库存。每笔业务完整导入、带有标记且只导入一次，中断后重做也是如此。不覆盖主系统的业务，列出全部冲突，不删除任何数据。把主库的序列和发票号调到高于应急系统的号码。
lab-emergency takings:
  en: It compares each cashier's emergency takings in both databases, and shows every difference.
  zh: 比较两个数据库中每位收费员的应急收款，并列出全部差异。

python -m lab.sample.cashier serve:
  en: The program needs no network, shows its price list's version, and stores each charge before it prints the invoice.
  zh: 程序不依赖网络，显示价表版本，每笔收费先保存再打印发票。
python -m lab.sample.cashier code:
  en: The approval holds only for this PC and this price list.
  zh: 批准只对这台电脑和这份价表有效。
python -m lab.sample.cashier collect:
  en: It copies the charges of all days, and leaves them on the PC.
  zh: 复制各天的全部收费记录，电脑上的原记录保留。
python -m lab.sample.cashier import:
  en: It refuses a changed or incomplete file. Each charge arrives marked, and once, even after an interruption. It lists each conflict.
  zh: 拒绝被改动或不完整的文件。每笔收费带有标记且只导入一次，中断后重做也是如此。列出全部冲突。

lab-standby status:
  en: It shows both roles, any gap, and the time of the last redo received. It never shows an unknown lag as 0.
  zh: 显示两边的角色、日志缺口和最后收到重做数据的时间。延迟未知时，不得显示为 0。
lab-standby status --prove:
  en: It fails unless exactly one site is the primary, and the other applies redo that was written just now.
  zh: 只有恰好一个站点是主库，且另一站点应用了刚产生的重做数据，才算成功。
lab-standby validate:
  en: >-
    It changes nothing. It fails on a lag, a gap, a delay, or stopped transport or apply; also if the standby does not follow this
    primary, has damaged files, or its port cannot be reached.
  zh: 不做任何改动。有延迟、日志缺口、延时应用，传输或应用已停止，备库跟随的不是本主库、文件损坏或端口不通时，必须报错。
lab-standby switchover:
  en: >-
    It refuses unless both sites answer and are ready. The standby opens only when the primary is closed and its last redo is
    applied. A second run does not switch back.
  zh: 两个站点未全部应答并就绪时，拒绝执行。主库关闭且最后的重做数据应用完毕，才打开备库。再次执行不会切回。
lab-standby failover:
  en: >-
    It refuses while the primary is open, or if the standby is incomplete or has missed a change of roles. It applies all redo that
    has arrived, and admits only administrators. A second run does no harm.
  zh: 主库仍打开、备库不完整或错过了角色转换时，拒绝执行。应用已收到的全部重做数据，且只允许管理员连接。再次执行不会造成损害。
lab-standby open:
  en: It admits clients only to the new primary.
  zh: 只向客户端开放新主库。
lab-standby reinstate:
  en: It refuses unless both sites answer. It replaces only the database that was the primary before the failover.
  zh: 两个站点未全部应答时，拒绝执行。只替换故障切换之前的那个主库。
lab-failover raise-sequences:
  en: >-
    It runs only on the new primary. It raises the sequences of all application schemas by 200,000, because the emergency server
    uses those from 100,000 on. It lowers none, raises none twice, and lists those that it leaves out, such as identity columns.
  zh: 只在新主库上执行。把所有应用模式的序列调高 200000，因为加 100000 之后的号段由应急服务器使用。不调低、不重复调高，并列出未处理的序列（如标识列）。
lab-failover invoice-numbers: *invoice
lab-failover save-extra-rows:
  en: >-
    It writes to neither database. It saves every row that the new primary lacks or has with other values, in a file that only
    administrators can read. It fails if a table cannot be read.
  zh: 不写入任何一个数据库。把新主库缺少或取值不同的所有数据行保存到只有管理员可读的文件中。有表无法读取时，必须报错。
