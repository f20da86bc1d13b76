-- The table of JdbcProducer's outbox mode, format 1, for MariaDB and MySQL. Times are milliseconds since 1970.
-- docs/develop/outbox-any-language.md describes the columns. A producer in outbox mode needs SELECT, INSERT, UPDATE and DELETE on the table.
-- It needs MySQL 8.0.13 or MariaDB 10.6, one writable server, and a binlog_format other than STATEMENT. Keep the index and its name.
CREATE TABLE IF NOT EXISTS triad_outbox (
    id BIGINT NOT NULL AUTO_INCREMENT,
    producer_group VARCHAR(255) NOT NULL,
    topic VARCHAR(255) NOT NULL,
    body LONGBLOB NOT NULL,
    sharding_key TEXT,
    tag TEXT,
    index_keys TEXT,
    properties MEDIUMTEXT,
    flag INTEGER,
    priority INTEGER,
    delay_millis BIGINT,
    deliver_at BIGINT,
    delay_level INTEGER,
    message_name VARCHAR(255),
    cancels BOOLEAN,
    message_id VARCHAR(64) DEFAULT (upper(replace(uuid(), '-', ''))) NOT NULL,
    created_at BIGINT DEFAULT (timestampdiff(MICROSECOND, '1970-01-01', utc_timestamp(3)) DIV 1000) NOT NULL,
    held_key BIGINT DEFAULT 0 NOT NULL CHECK (held_key >= 0),
    last_error VARCHAR(1000),
    -- InnoDB would read a whole body to find its length.
    size_bytes BIGINT AS (octet_length(body) + octet_length(concat_ws('', sharding_key, tag, index_keys, properties))) STORED,
    PRIMARY KEY (id),
    KEY relay_order (producer_group, held_key, id)
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
