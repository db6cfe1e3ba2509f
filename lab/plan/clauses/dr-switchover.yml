section: dr
procedure: dr-switchover
level: 3
added_by_lab: true
clauses:
  - id: dr-switchover-A
    kind: step
    who: database-administrator
    en: Check that the standby follows this primary, and that its site could serve.
    zh: 确认备库跟随的是本主库，且该站点具备服务条件。
    hand:
      - {at: ["standby[0]"], run: lab-standby validate}
      - {at: [standby_appservers], run: /opt/his/programs check, only: to-dr}
      - {at: [appservers], run: /opt/his/programs check, only: to-main}
  - id: dr-switchover-B
    kind: step
    who: database-administrator
    en: >-
      Close the primary, apply its last redo on the standby, open that as the new primary, and start its application.
      If this fails, read both roles before you do anything else.
    zh: 关闭主库，在备库应用完最后的重做日志，再将其打开为新主库，并启动该站点的应用。如果失败，先查看两边的角色。
    hand:
      - check:
          en: >-
            Step A found no lag, gap or other problem. Clients can reach the other site's application servers, which have the current
            database password.
          zh: 步骤A未发现延迟、日志缺口或其他问题；客户端能访问另一站点的应用服务器，且其上的数据库密码是最新的。
        otherwise:
          en: do not switch over; the primary goes on serving. Correct the problem, and repeat step A.
          zh: 不要切换，主库继续提供服务。排除问题后重做步骤A。
      - by_hand:
          en: >-
            Suspend the nightly copy (the 01:00 job) on every running server that starts a part of it, so that a reboot does not resume it.
            Let a running export finish: a broken one must not replace the good copy.
          zh: 在发起夜间同步（01:00 定时任务）且仍在运行的每台服务器上将其停用，并确保重启后不会恢复。等正在进行的导出结束，以免残缺的导出覆盖完好的副本。
        page: servers
      - planned_stop: begin
      - {at: ["standby[0]"], run: lab-standby switchover --to dr --no-follow, only: to-dr}
      - {at: [standby_appservers], run: /opt/his/programs restart, only: to-dr}
      - {at: ["standby[0]"], run: lab-standby switchover --to main --no-follow, only: to-main}
      - {at: [appservers], run: /opt/his/programs restart, only: to-main}
  - id: dr-switchover-C
    kind: step
    who: information-centre
    en: Redirect all clients to the new primary's site.
    zh: 将所有客户端改连到新主库所在站点。
    hand:
      - by_hand:
          en: Give them that site's address, and see that they can work.
          zh: 通知各客户端改用该站点的地址，并确认可以办理业务。
      - planned_stop: end
  - id: dr-switchover-D
    kind: step
    who: database-administrator
    en: Make the old primary the standby.
    zh: 将原主库转为备库。
    hand:
      - note:
          en: Data Guard's broker has done this in step B. Do not switch over again; only stop the old site's application.
          zh: Data Guard Broker 已在步骤B完成转换。不要再次切换，只需停止原站点的应用。
        page: servers
      - {at: ["standby[0]"], run: lab-standby switchover --to dr, only: to-dr, page: replica}
      - {at: [appservers], run: /opt/his/programs stand-by, only: to-dr}
      - {at: ["standby[0]"], run: lab-standby switchover --to main, only: to-main, page: replica}
      - {at: [standby_appservers], run: /opt/his/programs stand-by, only: to-main}
  - id: dr-switchover-E
    kind: step
    who: database-administrator
    en: Check that one site is the primary, and that the other follows it.
    zh: 确认只有一个主库，且另一站点与之同步。
    hand:
      - {at: ["standby[0]"], run: lab-standby status --prove, expect: retry}
      - by_hand:
          en: Make the new primary the source of backups and of the nightly copy.
          zh: 把日常备份和夜间同步改为以新主库为源。
        page: servers
      - by_hand:
          en: >-
            If a fallback system has unmerged work, leave the nightly copy to 3.2.1-Q or 3.3.1-H. If not, resume the nightly copy, and make one
            now if a night was missed.
          zh: 应急系统还有未并库的业务时，夜间同步留到 3.2.1-Q 或 3.3.1-H 再恢复。否则现在恢复夜间同步；若错过了一晚，立即补做一次。
        page: servers
