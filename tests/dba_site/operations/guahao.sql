/*
every: 0.5
title: 挂号
paper: registration
binds:
  brid: SELECT brid FROM brxx
  ksid: SELECT ksid FROM ksdm
*/
BEGIN pkg_mz.guahao(:brid, :ksid, :lab_key); END;
/
