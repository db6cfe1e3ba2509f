/*
every: 1
binds:
  xm: [张明, 欧阳兰]
*/
SELECT brid, xm FROM brxx WHERE pym = f_pym(:xm) ORDER BY NLSSORT(xm, 'NLS_SORT=SCHINESE_PINYIN_M');
