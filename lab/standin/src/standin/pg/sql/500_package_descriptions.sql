-- Packages that an earlier version has described: their first values without semicolons, their cursors with queries.
SET search_path TO sys, pg_catalog;
UPDATE package$ SET description = description || jsonb_build_object(
  'initial', (SELECT coalesce(jsonb_agg(pg_catalog.rtrim(i.text, ';')), '[]') FROM jsonb_array_elements_text(description -> 'initial') AS i(text)),
  'cursors', (SELECT coalesce(jsonb_object_agg(c.key, c.value || jsonb_build_object(
      'parameters', (SELECT coalesce(jsonb_agg(jsonb_build_object('name', p.item -> 0, 'pg', p.item -> 1, 'default', p.item -> 2)), '[]')
        FROM jsonb_array_elements(c.value -> 'parameters') AS p(item)),
      'query', coalesce((SELECT pg_catalog.substring(m.text, 'OPEN "cursor\$" FOR (.*);\nEND') FROM jsonb_array_elements_text(description -> 'made') AS m(text)
        WHERE starts_with(m.text, 'CREATE OR REPLACE FUNCTION ' || (c.value ->> 'opener') || '(')), ''))), '{}')
    FROM jsonb_each(coalesce(description -> 'cursors', '{}')) AS c));
