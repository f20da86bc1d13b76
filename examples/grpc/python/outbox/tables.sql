-- The example's own tables, for PostgreSQL, MariaDB and MySQL. Billing's two tables could be in another database.
CREATE TABLE IF NOT EXISTS orders (id BIGINT PRIMARY KEY, items INTEGER NOT NULL, cents BIGINT NOT NULL);

CREATE TABLE IF NOT EXISTS charges (id SERIAL PRIMARY KEY, order_id BIGINT NOT NULL, item INTEGER NOT NULL, cents BIGINT NOT NULL);

-- The ids of the messages that billing has applied. On MariaDB and MySQL, ids that differ only in case need a binary collation.
CREATE TABLE IF NOT EXISTS billing_inbox (id VARCHAR(64) PRIMARY KEY, applied_at TIMESTAMP DEFAULT CURRENT_TIMESTAMP NOT NULL);
