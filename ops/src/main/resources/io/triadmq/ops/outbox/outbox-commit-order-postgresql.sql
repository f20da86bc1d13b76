-- Optional, for PostgreSQL: gives each row of the outbox a new id when its transaction commits. The transaction holds its row locks
-- by then, so a key's ids follow the commit order even if the INSERT came before the lock. Run this as the table's owner.

-- The function has its owner's rights, because a writer may have only the right to INSERT.
CREATE OR REPLACE FUNCTION triad_outbox_order() RETURNS trigger LANGUAGE plpgsql
SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET enable_seqscan = off AS $$
BEGIN
    -- Under SERIALIZABLE, a search by id or a scan of the table would make concurrent writers fail.
    EXECUTE format('UPDATE %I.%I SET id = DEFAULT WHERE ctid = $1', TG_TABLE_SCHEMA, TG_TABLE_NAME) USING NEW.ctid;
    RETURN NULL;
END
$$;
REVOKE ALL ON FUNCTION triad_outbox_order() FROM PUBLIC;

DO $$
BEGIN
    -- After a restart of the sequence, the relay gives the waiting rows negative ids. Those rows must stay first.
    CREATE CONSTRAINT TRIGGER commit_order AFTER INSERT ON triad_outbox DEFERRABLE INITIALLY DEFERRED
    FOR EACH ROW WHEN (NEW.id >= 0) EXECUTE FUNCTION triad_outbox_order();
EXCEPTION WHEN duplicate_object THEN
    NULL; -- The script has run before.
END
$$;
