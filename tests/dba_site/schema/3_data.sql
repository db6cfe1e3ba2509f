insert into KSDM (ksid, ksmc) values (1, '内科');
insert into KSDM (ksid, ksmc) values (2, '急诊外科');
insert into PJKZ (ckh, xyh) values (1, 10000001);
insert into PJKZ (ckh, xyh) values (2, 20000001);
insert into BRXX (brid, xm) values (SEQ_BRID.nextval, '张明');
insert into BRXX (brid, xm) values (SEQ_BRID.nextval, '欧阳兰');
insert into BRXX (brid, xm) values (SEQ_BRID.nextval, '何桂芳');
commit;
