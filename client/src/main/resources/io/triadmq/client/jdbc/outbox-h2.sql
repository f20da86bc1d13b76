-- The table of JdbcProducer's outbox mode, format 1, for H2. Times are milliseconds since 1970.
-- docs/develop/outbox-any-language.md describes the columns. A producer in outbox mode needs SELECT, INSERT, UPDATE and DELETE on the table.
-- It needs H2 2.2 or newer. Keep the index and its name.
CREATE TABLE IF NOT EXISTS triad_outbox (
    id BIGINT AUTO_INCREMENT,
    producer_group VARCHAR(255) NOT NULL,
    topic VARCHAR(255) NOT NULL,
    body VARBINARY NOT NULL,
    sharding_key VARCHAR(32767),
    tag VARCHAR(32767),
    index_keys VARCHAR(32767),
    properties VARCHAR,
    flag INTEGER,
    priority INTEGER,
    delay_millis BIGINT,
    deliver_at BIGINT,
    delay_level INTEGER,
    message_name VARCHAR(255),
    cancels BOOLEAN,
    message_id VARCHAR(64) DEFAULT (upper(replace(CAST(random_uuid() AS VARCHAR), '-', ''))) NOT NULL,
    created_at BIGINT DEFAULT (datediff('MILLISECOND', '1970-01-01', formatdatetime(CURRENT_TIMESTAMP, 'yyyy-MM-dd HH:mm:ss.SSS', 'en', 'UTC'))) NOT NULL,
    held_key BIGINT DEFAULT 0 NOT NULL CHECK (held_key >= 0),
    last_error VARCHAR(1000),
    PRIMARY KEY (id),
    UNIQUE (producer_group, held_key, id)
);
