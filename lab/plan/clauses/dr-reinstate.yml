section: dr
procedure: dr-reinstate
level: 3
added_by_lab: true
clauses:
  - id: dr-reinstate-A
    kind: step
    who: system-administrator
    en: Repair and switch on the main computer room, with its network first. Check that the old primary does not open.
    zh: 修复主机房，先恢复网络再开机，确认原主库没有打开。
    hand:
      - check:
          en: >-
            A firewall keeps all clients, and the main application servers, away from the old primary. It may open by itself when its
            servers start. No observer reinstates it automatically.
          zh: 已用防火墙阻止所有客户端和主站点应用服务器访问原主库，因为开机后它可能自行打开；观察器也不会自动将其恢复为备库。
        otherwise:
          en: leave the pair off until the rule is set and the observer is stopped.
          zh: 设好防火墙规则并停止观察器之前，双机保持关机。
        page: servers
      - by_hand:
          en: Repair the room. Switch on its network, the disk array and the application servers.
          zh: 修复机房，开启网络、磁盘阵列和应用服务器。
      - by_hand:
          en: >-
            Take the snapshot for step B now, before the database servers start. If the old primary then opens, stop it at once with
            `srvctl stop database`.
          zh: 现在就为步骤B做存储快照，然后再开数据库服务器。原主库若随后打开，立即用 `srvctl stop database` 将其停止。
        page: servers
      - note:
          en: If the old primary's files are destroyed, record that, skip steps B and C, and rebuild it with RMAN in step D.
          zh: 原主库的文件若已损毁，记录在案，跳过步骤B、C，在步骤D用 RMAN 重建。
        page: servers
      - {at: [dbservers], power: "On", expect: retry}
      - {at: ["standby[0]"], run: lab-standby status | grep ^main | grep -vE 'unreachable|primary', expect: retry, page: replica}
      - {at: ["standby[0]"], run: lab-standby status, expect: any}
      - {at: [appservers], run: /opt/his/programs stand-by, expect: retry}
  - id: dr-reinstate-B
    kind: step
    who: database-administrator
    en: Save the rows that only the old primary has.
    zh: 保存仅存于原主库的数据行。
    hand:
      - note:
          en: On Data Guard, do not open the old primary itself. Open a copy of it, as shown below.
          zh: 在 Data Guard 上不要打开原主库本身，应按下文打开它的副本。
        page: servers
      - {at: ["standby[0]"], run: lab-standby edit --read-only on, page: replica}
      - {at: ["standby[0]"], run: lab-failover save-extra-rows}
  - id: dr-reinstate-C
    kind: step
    who: information-centre
    en: Compare the saved rows with the operations that were entered again.
    zh: 将保存的数据行与已补录的业务核对。
    hand:
      - by_hand:
          en: Enter what is still missing.
          zh: 补录仍然缺少的业务。
        page: servers
  - id: dr-reinstate-D
    kind: step
    who: database-administrator
    en: Replace the old primary with a copy of the new one, and check that it follows.
    zh: 用新主库的副本替换原主库，并确认其保持同步。
    hand:
      - check:
          en: >-
            The rows are saved outside the old primary and compared, or its files are destroyed. The database that is replaced is not the one that
            clients use.
          zh: 数据行已保存到原主库之外并已核对，或原主库的文件已损毁；将被替换的数据库不是客户端正在使用的那个。
        otherwise:
          en: replace nothing. Read both roles, and go back to step B.
          zh: 不要替换；查看两边的角色，回到步骤B。
      - {at: ["standby[0]"], run: lab-standby reinstate --discard, destructive: true}
      - {at: ["standby[0]"], run: lab-standby status --prove, expect: retry}
      - by_hand:
          en: Remove the firewall rule of step A.
          zh: 撤销步骤A的防火墙规则。
        page: servers
