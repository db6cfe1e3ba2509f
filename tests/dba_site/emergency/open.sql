DELETE FROM sfjl;
DELETE FROM ghjl;
-- 应急发票用单独的号段
UPDATE pjkz SET xyh = xyh + 100000000 WHERE xyh < 100000000;
