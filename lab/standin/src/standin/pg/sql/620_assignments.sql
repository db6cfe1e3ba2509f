-- A value as an assignment converts it. A cast would cut a text that is too long, without a word.
SET search_path TO sys, pg_catalog;
CREATE FUNCTION assigned(value anycompatible, INOUT target anyelement) LANGUAGE plpgsql STABLE AS $$BEGIN target := value; END$$;
CREATE FUNCTION assigned_row(value record, INOUT target anyelement) LANGUAGE plpgsql STABLE AS $$BEGIN target := value; END$$;
