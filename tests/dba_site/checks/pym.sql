SELECT brid FROM brxx WHERE NVL(pym, '?') NOT IN ('ZM', 'OYL', 'HGF');
