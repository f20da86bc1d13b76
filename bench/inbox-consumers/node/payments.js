// Applies payments once, with the recipe or with Kafka's client. InboxPass.java describes the variables.
'use strict';

const { DATABASE_URL, GROUP = '', SERVERS = '', SYSTEM, TOPICS = '' } = process.env;
const PAY = 'UPDATE accounts SET payments = payments + 1, faults = faults + (payments + 1 <> $1)::int WHERE id = $2';
const MARK = `INSERT INTO inbox (consumer_group, topic, message_key) SELECT $1, $2, unnest($3::bytea[])
  ON CONFLICT DO NOTHING RETURNING message_key`;

const driver = require(String('pg')); // The driver has no type information.
const pool = new driver.Pool({ connectionString: DATABASE_URL });

/** @param {any} connection @param {any} body */
function pay(connection, body) {
  return connection.query(PAY, [body.readInt32BE(4), body.readInt32BE(0)]);
}

async function consumeWithRecipe() {
  const { SimpleConsumer } = require('rocketmq-client-nodejs');
  const { consume } = require('./inbox.js');
  const consumer = new SimpleConsumer({
    endpoints: SERVERS,
    namespace: '',
    consumerGroup: GROUP,
    subscriptions: new Map(TOPICS.split(',').map(topic => [topic, '*'])),
    requestTimeout: 30_000,
  });
  await consumer.startup();
  await consume(
    { group: GROUP, dialect: 'postgresql', pool, key: message => message.messageId, effect: (connection, { body }) => pay(connection, body) },
    consumer,
  );
}

async function consumeFromKafka() {
  const { Kafka } = require('kafkajs');
  const consumer = new Kafka({ brokers: SERVERS.split(';') }).consumer({ groupId: GROUP });
  await consumer.connect();
  await consumer.subscribe({ topics: [TOPICS], fromBeginning: true });
  const connection = await pool.connect();
  await consumer.run({
    async eachBatch({ batch: { topic, partition, messages } }) {
      const keys = messages.map(({ offset }) => `${partition}:${offset}`);
      await connection.query('BEGIN');
      const { rows } = await connection.query(MARK, [GROUP, topic, keys.map(key => Buffer.from(key))]);
      const newKeys = new Set(rows.map((/** @type {any} */ row) => row.message_key.toString()));
      for (const [i, { value }] of messages.entries()) {
        if (newKeys.has(keys[i])) await pay(connection, value);
      }
      await connection.query('COMMIT');
    },
  });
}

(SYSTEM === 'kafka' ? consumeFromKafka : consumeWithRecipe)();
