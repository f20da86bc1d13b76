// Applies each message once: its key commits in the table `inbox`, in the transaction of its effect.
//
// Copy this file into your project. docs/develop/outbox-any-language.md has the table, its clean-up and examples.
'use strict';

const { setTimeout: sleep } = require('node:timers/promises');

const INSERT = 'INSERT INTO inbox (consumer_group, topic, message_key, applied_at) VALUES ';
// A key has this date until its effect has ended. Others see it only if the effect has committed by itself.
const UNFINISHED = "'9999-01-01'";
// With synchronous_commit=off, a crash of PostgreSQL could lose an acknowledged effect. This turns it on for one transaction.
const DURABLE = "RETURNING CASE current_setting('synchronous_commit') WHEN 'off' THEN set_config('synchronous_commit', 'on', true) END";
const MYSQL_DUPLICATE_KEY = 1062;

/**
 * @typedef {import('rocketmq-client-nodejs').MessageView} Message
 * @typedef {Pick<import('rocketmq-client-nodejs').SimpleConsumer, 'receive' | 'ack'>} Consumer
 * @typedef {object} Inbox
 * @property {string} group The consumer group.
 * @property {'postgresql' | 'mysql'} dialect `mysql` also serves MariaDB.
 * @property {any} pool A pool of `pg`, `mysql2/promise` or `mariadb`.
 * @property {(message: Message) => string | Promise<string>} key The id for rows of an outbox. Otherwise a business key.
 * @property {(connection: any, message: Message) => Promise<unknown>} effect It must neither commit nor hide errors.
 */

/**
 * Runs until the signal aborts. A failed message comes again when its lease ends.
 * @param {Inbox} inbox
 * @param {Consumer} consumer
 * @param {{leaseMillis?: number, batchSize?: number, signal?: AbortSignal}} options
 */
async function consume(inbox, consumer, { leaseMillis = 30_000, batchSize = 32, signal } = {}) {
  inbox.pool.on('error', logLostConnection);
  let size = 1; // It doubles while batches succeed well within their lease.
  while (!signal?.aborted) {
    const messages = await consumer.receive(size, leaseMillis).catch(error => {
      console.error(`cannot receive: ${error}`);
      return sleep(1000, []);
    });
    const deadline = performance.now() + leaseMillis / 4;
    const succeeded = await consumeBatch(inbox, consumer, messages) || await consumeEach(inbox, consumer, messages);
    size = succeeded && performance.now() < deadline ? Math.min(batchSize, Math.max(size, 2 * messages.length)) : 1;
  }
}

/**
 * Returns whether one transaction has applied all messages. A retry gets its own, because it may fail again.
 * @param {Inbox} inbox @param {Consumer} consumer @param {Message[]} messages
 */
async function consumeBatch(inbox, consumer, messages) {
  if (messages.length < 2 || messages.some(isRetry)) return false;
  try {
    await apply(inbox, messages);
  } catch (error) {
    console.error(`applying ${messages.length} messages one by one, after: ${error}`);
    return false;
  }
  await Promise.all(messages.map(message => acknowledge(consumer, message)));
  return true;
}

/**
 * Gives each message its own transaction, and returns whether none has failed.
 * @param {Inbox} inbox @param {Consumer} consumer @param {Message[]} messages
 */
async function consumeEach(inbox, consumer, messages) {
  const failedGroups = new Set();
  for (const message of messages) {
    // It must not overtake the failed message. In an ordered batch, only the first message can be a retry.
    if (failedGroups.has(message.messageGroup) && !isRetry(message)) continue;
    try {
      await applyOnce(inbox, message);
      await acknowledge(consumer, message);
    } catch (error) {
      console.error(`message ${message.messageId} has failed:`, error);
      failedGroups.add(message.messageGroup);
    }
  }
  return failedGroups.size === 0;
}

/** @param {Message} message */
function isRetry(message) {
  return (message.getDeliveryAttempt() ?? 1) > 1;
}

/** @param {Consumer} consumer @param {Message} message */
async function acknowledge(consumer, message) {
  try {
    await consumer.ack(message);
  } catch (error) { // The message comes again, as a duplicate.
    console.error(`cannot acknowledge message ${message.messageId}: ${error}`);
  }
}

/** @param {Inbox} inbox @param {Message} message */
function applyOnce(inbox, message) {
  return apply(inbox, [message]);
}

/** @param {Inbox} inbox @param {Message[]} messages */
async function apply({ group, dialect, pool, key, effect }, messages) {
  const keys = [];
  for (const message of messages) {
    const bytes = Buffer.from(await key(message));
    if (bytes.length === 0 || bytes.length > 255) { // Without strict mode, MySQL would cut a longer key.
      throw new Error(`a key must have 1 to 255 bytes, but has ${bytes.length}`);
    }
    keys.push(bytes);
  }
  const isPostgres = dialect === 'postgresql';
  const connection = await (isPostgres ? pool.connect() : pool.getConnection());
  if (isPostgres) connection.on('error', logLostConnection);
  try {
    // With autocommit, MySQL would commit each statement that follows a hidden deadlock by itself.
    if (!isPostgres) await connection.query('SET @inbox_autocommit = @@autocommit, autocommit = 0');
    await connection.query('BEGIN');
    // Each key is finished before the next one is inserted, so an effect that commits spoils only its own key.
    for (const [i, message] of messages.entries()) {
      const values = [group, message.topic, keys[i]];
      const isNew = await insertKey(connection, isPostgres, values);
      if (isNew) {
        // The release fails if the effect has hidden a rollback. A commit could still report success.
        await connection.query('SAVEPOINT inbox');
        await effect(connection, message);
        await connection.query('RELEASE SAVEPOINT inbox');
        const finish = `UPDATE inbox SET applied_at = CURRENT_TIMESTAMP ${ofKey(isPostgres)}`;
        await connection.query(isPostgres ? `${finish} ${DURABLE}` : finish, values);
      } else if (messages.length > 1) { // The transaction's snapshot may be older than the duplicate's effect.
        throw new Error(`message ${message.messageId} is a duplicate`);
      } else if (await isUnfinished(connection, isPostgres, values)) {
        throw new Error(`the effect of key ${keys[i]} has committed by itself, and may be incomplete`);
      }
    }
    await connection.query('COMMIT');
    if (!isPostgres) await connection.query('SET autocommit = @inbox_autocommit');
  } catch (error) {
    await (isPostgres ? connection.release(true) : connection.destroy()); // The server rolls back.
    throw error;
  }
  if (isPostgres) connection.off('error', logLostConnection);
  await connection.release();
}

/**
 * Returns whether the key is new. Waits for another transaction that has inserted the same key.
 * @param {any} connection @param {boolean} isPostgres @param {unknown[]} values
 */
async function insertKey(connection, isPostgres, values) {
  if (isPostgres) {
    return (await connection.query(`${INSERT}($1, $2, $3, ${UNFINISHED}) ON CONFLICT DO NOTHING`, values)).rowCount === 1;
  }
  // Only this error is exact on MySQL: an upsert's count depends on the driver.
  return connection.query(`${INSERT}(?, ?, ?, ${UNFINISHED})`, values).then(() => true, (/** @type {any} */ error) => {
    if (error.errno === MYSQL_DUPLICATE_KEY) return false;
    throw error;
  });
}

/** @param {any} connection @param {boolean} isPostgres @param {unknown[]} values */
async function isUnfinished(connection, isPostgres, values) {
  const result = await connection.query(`SELECT 1 FROM inbox ${ofKey(isPostgres)} AND applied_at > '9000-01-01'`, values);
  if (isPostgres) return result.rowCount > 0;
  // The driver `mariadb` returns the rows and marks them with `meta`. `mysql2` returns a pair of the rows and the columns.
  return ('meta' in result ? result : result[0]).length > 0;
}

/** @param {boolean} isPostgres */
function ofKey(isPostgres) {
  return isPostgres
    ? 'WHERE consumer_group = $1 AND topic = $2 AND message_key = $3'
    : 'WHERE consumer_group = ? AND topic = ? AND message_key = ?';
}

/** Without a listener, the event `error` would end the process. @param {Error} error */
function logLostConnection(error) {
  console.error(`lost a database connection: ${error}`);
}

module.exports = { applyOnce, consume };
