/*
numbers: SELECT fph FROM sfjl
*/
UPDATE pjkz SET xyh = xyh + 10000;
