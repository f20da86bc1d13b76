// Applies each message once: its key commits in the table `inbox`, in the transaction of its effect.
//
// Copy this file into your project. docs/develop/outbox-any-language.md has the table, its clean-up and examples.
'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { SimpleConsumer } = require('rocketmq-client-nodejs');
const { createDuration, createResource } = require('rocketmq-client-nodejs/dist/util');
const { AckMessageRequest, ChangeInvisibleDurationRequest } = require('rocketmq-client-nodejs/proto/apache/rocketmq/v2/service_pb');

const INSERT = 'INSERT INTO inbox (consumer_group, topic, message_key, applied_at)';
// A key has this date until its effect has ended. Others see it only if the effect has committed by itself.
const UNFINISHED = "'9999-01-01'";
// With synchronous_commit=off, a crash of PostgreSQL could lose an acknowledged effect. This turns it on for one transaction.
const DURABLE = "RETURNING CASE current_setting('synchronous_commit') WHEN 'off' THEN set_config('synchronous_commit', 'on', true) END";
// PostgreSQL reads this cursor at a commit, which then fails. So no effect can commit until the recipe has closed it.
const FORBID_COMMIT = 'DECLARE inbox_batch CURSOR WITH HOLD FOR SELECT 1 / (random() * 0)::int AS commit_in_an_effect';
// This setting does not affect the open transaction, and PostgreSQL tells the driver when a rollback has undone it.
const WATCHED_SETTING = 'default_transaction_read_only';
const MYSQL_DUPLICATE_KEY = 1062;
const STATUS_OK = 20_000;

/**
 * @typedef {import('rocketmq-client-nodejs').MessageView} Message
 * @typedef {Pick<SimpleConsumer, 'receive' | 'ack'>} Consumer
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
async function consume(inbox, consumer, { leaseMillis = 30_000, batchSize = 256, signal } = {}) {
  if (consumer.ack !== SimpleConsumer.prototype.ack) batchSize = 1; // A batch would bypass the consumer's own `ack`.
  inbox.pool.on('error', logLostConnection);
  let size = 1; // It doubles while batches succeed well within their lease.
  while (!signal?.aborted) {
    const messages = await consumer.receive(size, leaseMillis).catch(error => {
      console.error(`cannot receive: ${error}`);
      return sleep(1000, []);
    });
    const start = performance.now();
    // A single message is always tried, because a wrapped consumer cannot give it back.
    const mustStop = () => messages.length > 1 && (signal?.aborted || performance.now() > start + leaseMillis / 2);
    const isHealthy = await consumeBatch(inbox, consumer, messages, mustStop)
      || (await consumeEach(inbox, consumer, messages, mustStop) && messages.length < 2);
    const mayGrow = isHealthy && performance.now() < start + leaseMillis / 4;
    size = mayGrow ? Math.min(batchSize, Math.max(size, 2 * messages.length)) : 1;
  }
}

/**
 * Returns whether one transaction has applied all messages. A retry gets its own, because it may fail again.
 * @param {Inbox} inbox @param {Consumer} consumer @param {Message[]} messages @param {() => boolean} mustStop
 */
async function consumeBatch(inbox, consumer, messages, mustStop) {
  if (messages.length < 2 || messages.some(message => (message.getDeliveryAttempt() ?? 1) > 1)) return false;
  /** @type {Inbox['effect']} */
  const effect = (connection, message) => {
    if (mustStop()) throw new Error('the consumer stops, or the batch has used half of its lease');
    return inbox.effect(connection, message);
  };
  try {
    await apply({ group: inbox.group, dialect: inbox.dialect, pool: inbox.pool, key: inbox.key, effect }, messages);
  } catch (error) {
    console.error(`a batch of ${messages.length} messages has failed: ${error}`);
    return false;
  }
  const request = new AckMessageRequest();
  for (const { messageId, receiptHandle } of messages) request.addEntries().setMessageId(messageId).setReceiptHandle(receiptHandle);
  await call(consumer, 'ackMessageViaRpc', messages[0], request);
  return true;
}

/**
 * Gives each message its own transaction, and returns whether none has failed.
 * @param {Inbox} inbox @param {Consumer} consumer @param {Message[]} messages @param {() => boolean} mustStop
 */
async function consumeEach(inbox, consumer, messages, mustStop) {
  const failedGroups = new Set();
  const untried = [];
  for (const message of messages) {
    if (failedGroups.has(message.messageGroup) || mustStop()) { // It must not overtake a failed message.
      untried.push(message);
      continue;
    }
    try {
      await applyOnce(inbox, message);
      await consumer.ack(message);
    } catch (error) {
      console.error(`message ${message.messageId} has failed:`, error);
      failedGroups.add(message.messageGroup);
    }
  }
  await giveBack(consumer, untried);
  return failedGroups.size === 0;
}

/**
 * Before their lease ends, this refunds the messages' attempts. They come again as soon as their order allows.
 * @param {Consumer} consumer @param {Message[]} messages
 */
function giveBack(consumer, messages) {
  return Promise.all(messages.map(message => {
    const request = new ChangeInvisibleDurationRequest().setMessageId(message.messageId).setReceiptHandle(message.receiptHandle);
    return call(consumer, 'changeInvisibleDurationViaRpc', message, request.setInvisibleDuration(createDuration(0)).setSuspend(true));
  }));
}

/**
 * Sends a request of the protocol that `ack` and `changeInvisibleDuration` cannot express.
 * @param {any} consumer @param {string} method @param {Message} message @param {AckMessageRequest | ChangeInvisibleDurationRequest} request
 */
async function call(consumer, method, message, request) {
  try {
    request.setGroup(createResource(consumer.getConsumerGroup())).setTopic(createResource(message.topic));
    const status = (await consumer[method](message.endpoints, request, consumer.requestTimeout)).getStatus();
    if (status.getCode() !== STATUS_OK) throw new Error(status.getMessage());
  } catch (error) { // The messages come again when their leases end.
    console.error(`${method} has failed: ${error}`);
  }
}

/** @param {Inbox} inbox @param {Message} message */
function applyOnce(inbox, message) {
  return apply(inbox, [message]);
}

/** @param {Inbox} inbox @param {Message[]} messages */
async function apply(inbox, messages) {
  const { dialect, pool, key } = inbox;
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
    const isApplied = isPostgres && messages.length > 1 && await applyTogether(inbox, connection, messages, keys);
    if (!isApplied) await applyInTurn(inbox, connection, messages, keys);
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
 * Runs four statements of its own, for any number of messages. Returns false if the driver would not show a rollback.
 * @param {Inbox} inbox @param {any} connection @param {Message[]} messages @param {Buffer[]} keys
 */
async function applyTogether({ group, effect }, connection, messages, keys) {
  let isOpen = false;
  const watch = (/** @type {any} */ status) => {
    if (status.parameterName === WATCHED_SETTING) isOpen = status.parameterValue === 'on';
  };
  connection.connection?.on('parameterStatus', watch);
  try {
    await connection.query(`SET LOCAL ${WATCHED_SETTING} = on`);
    if (!isOpen) return false;
    await connection.query(FORBID_COMMIT);
    const insert = `${INSERT} SELECT $1, $2, unnest($3::bytea[]), CURRENT_TIMESTAMP ON CONFLICT DO NOTHING ${DURABLE}`;
    const { rowCount } = await connection.query(insert, [group, messages[0].topic, keys]);
    if (rowCount !== keys.length) throw new Error('a message is a duplicate');
    for (const message of messages) {
      await effect(connection, message);
      // After an error that the effect has hidden, `pg` may not have read the setting yet.
      if (!connection.readyForQuery) await connection.query('SELECT 1');
      if (!isOpen) throw new Error(`the effect of message ${message.messageId} has ended the transaction`);
    }
    await connection.query('CLOSE inbox_batch');
    return true;
  } finally {
    connection.connection?.off('parameterStatus', watch);
  }
}

/**
 * Finishes each key before it inserts the next one, so an effect that commits spoils only its own key.
 * @param {Inbox} inbox @param {any} connection @param {Message[]} messages @param {Buffer[]} keys
 */
async function applyInTurn({ group, dialect, effect }, connection, messages, keys) {
  const isPostgres = dialect === 'postgresql';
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
}

/**
 * Returns whether the key is new. Waits for another transaction that has inserted the same key.
 * @param {any} connection @param {boolean} isPostgres @param {unknown[]} values
 */
async function insertKey(connection, isPostgres, values) {
  if (isPostgres) {
    return (await connection.query(`${INSERT} VALUES ($1, $2, $3, ${UNFINISHED}) ON CONFLICT DO NOTHING`, values)).rowCount === 1;
  }
  // Only this error is exact on MySQL: an upsert's count depends on the driver.
  return connection.query(`${INSERT} VALUES (?, ?, ?, ${UNFINISHED})`, values).then(() => true, (/** @type {any} */ error) => {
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
