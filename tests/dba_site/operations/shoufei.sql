/*
every: 0.5
binds:
  ckh: [1, 2]
  brid: SELECT brid FROM brxx
  je: [8.50, 120]
*/
BEGIN pkg_mz.shoufei(:ckh, :brid, :je, :lab_key); END;
/
