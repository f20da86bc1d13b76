// Runs the recipe inbox.js as the judge directs. InboxMember.java of the system tests describes the lines.
'use strict';

const { createInterface } = require('node:readline');
const { SimpleConsumer } = require('rocketmq-client-nodejs');
const { consume } = require('./inbox.js');

const { DATABASE_URL = '', DRIVER, ENDPOINTS = '', GROUP = '', LEASE_SECONDS, TOPIC = '', WRAPS_CONSUMER } = process.env;
const answers = createInterface({ input: process.stdin }).on('close', () => process.exit())[Symbol.asyncIterator]();

/** By message id. */
const bodies = new Map();

const stop = new AbortController();

let lastAnswer = Promise.resolve('');

/** Asks one question at a time. @param {string} question */
function ask(question) {
  lastAnswer = lastAnswer.then(async () => {
    console.log(question);
    return (await answers.next()).value ?? '';
  });
  return lastAnswer;
}

function createPool() {
  const url = new URL(DATABASE_URL);
  const options = { host: url.hostname, port: Number(url.port), user: url.username, database: url.pathname.slice(1) };
  const driver = require(String(DRIVER));
  return DRIVER === 'pg' ? new driver.Pool(options) : driver.createPool(options);
}

/** @param {any} connection @param {import('rocketmq-client-nodejs').MessageView} message */
async function effect(connection, message) {
  for (let answer = await ask(`effect ${message.body}`); answer !== ''; answer = await ask('effect')) {
    if (answer === 'stop') return stop.abort();
    const [sql, kind, digits] = answer.split('\t');
    const value = Buffer.from(digits, 'hex');
    await connection.query(sql, { none: [], text: [value.toString()], bytes: [value] }[kind]);
  }
}

/** @param {import('rocketmq-client-nodejs').MessageView} message */
function key(message) {
  bodies.set(message.messageId, message.body);
  return ask(`received ${message.body} ${message.messageId}`);
}

/** @param {any} consumer */
function judgeAcknowledgements({ rpcClientManager }) {
  const send = rpcClientManager.ackMessage.bind(rpcClientManager);
  rpcClientManager.ackMessage = async (/** @type {unknown} */ endpoints, /** @type {any} */ request, /** @type {number} */ timeout) => {
    const allowed = [];
    for (const entry of request.getEntriesList()) {
      if (await ask(`ack ${bodies.get(entry.getMessageId())}`) === 'send') allowed.push(entry);
    }
    return send(endpoints, request.setEntriesList(allowed), timeout); // The broker refuses a request without entries.
  };
}

/** @param {SimpleConsumer} consumer @returns {Pick<SimpleConsumer, 'receive' | 'ack'>} */
function wrap(consumer) {
  return {
    receive: (count, leaseMillis) => consumer.receive(count, leaseMillis),
    async ack(message) {
      if (await ask(`ack ${message.body}`) !== 'send') throw new Error('the judge has dropped the acknowledgement');
      await consumer.ack(message);
    },
  };
}

async function main() {
  const consumer = new SimpleConsumer({
    endpoints: ENDPOINTS,
    namespace: '',
    consumerGroup: GROUP,
    subscriptions: new Map([[TOPIC, '*']]),
    awaitDuration: 5000,
    requestTimeout: 30_000,
  });
  await consumer.startup();
  const isWrapped = WRAPS_CONSUMER === 'true';
  if (!isWrapped) judgeAcknowledgements(consumer);
  await consume(
    { group: GROUP, dialect: DRIVER === 'pg' ? 'postgresql' : 'mysql', pool: createPool(), key, effect },
    isWrapped ? wrap(consumer) : consumer,
    { leaseMillis: 1000 * Number(LEASE_SECONDS), signal: stop.signal },
  );
  process.exit();
}

main();
