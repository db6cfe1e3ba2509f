-- The keys of NLSSORT with SCHINESE_PINYIN_M. PostgreSQL gives out no ICU keys, so each Han character gets its rank in ICU's order.
CREATE COLLATION pinyin$ (provider = icu, locale = 'zh@collation=pinyin');

DO $$
DECLARE ranks bytea;
BEGIN
  -- Search codes are made by comparing with the first and the last character of each initial in Oracle's order. ICU reads some
  -- of those rare characters differently, so they are put at the ends of their initials. In ICU, U+FDD0 and a letter begins one.
  WITH ends(c, initial, is_last) AS (
    SELECT pg_catalog.substr(characters, n, 1), pg_catalog.substr(initials, n, 1), is_last
    FROM (VALUES ('吖八嚓咑妸发旮铪丌咔垃嘸拏噢妑七呥仨他屲夕丫帀', 'ABCDEFGHJKLMNOPQRSTWXYZ', false),
                 ('驁簿錯鵽樲鰒腂夻攈穒鱳旀桛漚曝裠鶸蜶籜鶩鑂韻咗', 'BCDEFGHJKLMNOPQRSTWXYZ', true)) AS v(characters, initials, is_last),
      pg_catalog.generate_series(1, 23) AS n),
  ranked AS (
    SELECT code, pg_catalog.row_number() OVER (ORDER BY (is_last AND pg_catalog.length(initial) = 0) IS TRUE,
      (CASE WHEN c IS NULL THEN pg_catalog.chr(code) ELSE pg_catalog.textcat(U&'\FDD0', initial) END) COLLATE sys.pinyin$, is_last DESC, code) AS rank
    FROM pg_catalog.generate_series(19968, 40869) AS code LEFT JOIN ends ON pg_catalog.ascii(c) = code)
  SELECT pg_catalog.string_agg(pg_catalog.int2send(rank::int2), ''::bytea ORDER BY code) INTO ranks FROM ranked;
  EXECUTE pg_catalog.format('CREATE FUNCTION sys.pinyin_ranks() RETURNS bytea LANGUAGE sql IMMUTABLE PARALLEL SAFE AS %L', pg_catalog.format('SELECT %L::bytea', ranks));
END $$;

-- Other characters come first, by their code and without case. The text itself decides between equals.
CREATE FUNCTION pinyin_key(text) RETURNS bytea LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$
SELECT pg_catalog.string_agg(CASE WHEN code BETWEEN 19968 AND 40869 THEN '\x20'::bytea || pg_catalog.substr(sys.pinyin_ranks(), 2 * (code - 19968) + 1, 2)
  ELSE pg_catalog.substr(pg_catalog.int4send(code + 65536), 2) END, ''::bytea ORDER BY n) || '\x00'::bytea || pg_catalog.convert_to($1, 'UTF8')
FROM (SELECT pg_catalog.ascii(c), n FROM pg_catalog.regexp_split_to_table(pg_catalog.lower($1), '') WITH ORDINALITY AS s(c, n)) AS letters(code, n)$$;
