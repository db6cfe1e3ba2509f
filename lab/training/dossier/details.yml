# What only you know. What you leave out stays an empty line in the forms.
# 只有贵院才知道的信息。未填写的项目在表格中留空。
hospital: ""  # if not the title in site.yml / 单位名称
department: ""  # in charge of the exercise / 管理部门
place: ""  # 演练地点
plan_version: ""  # if not the version in letterhead.yml / 预案版本

# group: management 管理部门, command 指挥组, planning 策划组, supervision 督导组, advisers 顾问组,
# execution 实施组, support 保障组, evaluation 评估组, technical 技术支持组, observers 观察组
# people:
#  - {name: 王芳, department: 信息中心, group: command}

# By the finding's number in form 11. / 按整改台账中的问题编号填写。
# actions:
#  20261123-121500-1: {action: 更换心跳线, who: 李强, until: 2026-12-31}
