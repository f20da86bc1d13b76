-- The table of JdbcProducer's outbox mode, format 1, for PostgreSQL. Times are milliseconds since 1970.
-- docs/develop/outbox-any-language.md describes the columns. A producer in outbox mode needs SELECT, INSERT, UPDATE and DELETE on the table.
-- It needs PostgreSQL 13 or newer. Keep the index and its name. The producer refuses to start unless the cache of the sequence is 1.
CREATE TABLE IF NOT EXISTS triad_outbox (
    id BIGINT GENERATED ALWAYS AS IDENTITY,
    producer_group VARCHAR(255) NOT NULL,
    topic VARCHAR(255) NOT NULL,
    body BYTEA NOT NULL,
    sharding_key VARCHAR(32767),
    tag VARCHAR(32767),
    index_keys VARCHAR(32767),
    properties TEXT,
    flag INTEGER,
    priority INTEGER,
    delay_millis BIGINT,
    deliver_at BIGINT,
    delay_level INTEGER,
    message_name VARCHAR(255),
    cancels BOOLEAN,
    message_id VARCHAR(64) DEFAULT (upper(replace(CAST(gen_random_uuid() AS TEXT), '-', ''))) NOT NULL,
    created_at BIGINT DEFAULT (CAST(extract(epoch FROM clock_timestamp()) * 1000 AS BIGINT)) NOT NULL,
    held_key BIGINT DEFAULT 0 NOT NULL CHECK (held_key >= 0),
    last_error VARCHAR(1000),
    PRIMARY KEY (id),
    UNIQUE (producer_group, held_key, id)
)
-- Each row is deleted soon, so the vacuum runs eagerly. Its truncation would lock the table against the application.
WITH (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000, autovacuum_vacuum_cost_delay = 0, vacuum_truncate = false);

-- A deferred trigger gives each row a new id when its transaction commits. The transaction holds its row locks by then, so a key's ids
-- follow the commit order even if the INSERT came before the lock. Only the table's owner adds the trigger.
DO $$
BEGIN
    IF EXISTS (
        SELECT FROM pg_class
        WHERE oid = CAST('triad_outbox' AS regclass) AND relkind = 'r' AND pg_has_role(relowner, 'USAGE')
            AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = pg_class.oid AND tgname = 'commit_order')
    ) THEN
        -- Processes that start together take turns.
        LOCK TABLE triad_outbox IN SHARE ROW EXCLUSIVE MODE;

        -- The function has its owner's rights, because a writer may have only the right to INSERT.
        CREATE OR REPLACE FUNCTION triad_outbox_order() RETURNS trigger LANGUAGE plpgsql
        SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET enable_seqscan = off AS $function$
        BEGIN
            -- Under SERIALIZABLE, a search by id or a scan of the table would make concurrent writers fail.
            EXECUTE format('UPDATE %I.%I SET id = DEFAULT WHERE ctid = $1', TG_TABLE_SCHEMA, TG_TABLE_NAME) USING NEW.ctid;
            RETURN NULL;
        END
        $function$;
        REVOKE ALL ON FUNCTION triad_outbox_order() FROM PUBLIC;

        -- Two kinds of rows keep their ids: those that the relay has moved to the front with negative ids, and those that are
        -- older than their transaction, because they are loaded from a dump.
        CREATE CONSTRAINT TRIGGER commit_order AFTER INSERT ON triad_outbox DEFERRABLE INITIALLY DEFERRED FOR EACH ROW
        WHEN (NEW.id >= 0 AND NEW.created_at >= date_part('epoch', now()) * 1000 - 1000)
        EXECUTE FUNCTION triad_outbox_order();
    END IF;
EXCEPTION WHEN duplicate_object THEN
    NULL; -- Another process has been first.
END
$$;
