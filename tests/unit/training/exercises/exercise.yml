hospital: 示例医院
date: "2027-03-05"
place: 第一会议室
departments: {registration: 1, cashier: 2, nurse: 1, records: 1, inpatient: 1}
commander: 王院长
centre: 赵主任
language: zh
pause: 0
