//! An application of RocketMQ's gRPC SDK for Rust that a test remote-controls. It takes the commands that
//! grpc-java-5.2.2/src/main/java/sdk/Driver.java describes. The SDK has no PushConsumer, so `push` runs a
//! SimpleConsumer in a loop.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine};
use rocketmq::conf::{ClientOption, ProducerOption, SimpleConsumerOption};
use rocketmq::model::common::{FilterExpression, FilterType};
use rocketmq::model::message::{Message, MessageBuilder, MessageView};
use rocketmq::model::transaction::{Transaction, TransactionResolution};
use rocketmq::{Producer, SimpleConsumer};

type Fields = HashMap<String, String>;
type Result<T> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;

const RETRY_PAUSE: Duration = Duration::from_millis(50);
const ACK_ATTEMPTS: usize = 20;

fn field(name: &str, value: impl ToString) -> (String, String) {
    (name.to_owned(), value.to_string())
}

fn say(fields: impl IntoIterator<Item = (String, String)>) {
    let mut line = form_urlencoded::Serializer::new(String::new());
    println!("{}", line.extend_pairs(fields).finish());
}

fn report(client: &str, message: &MessageView) {
    let mut fields = vec![
        field("client", client),
        field("id", message.message_id()),
        field("topic", message.topic()),
        field("body", BASE64_STANDARD.encode(message.body())),
        field("keys", message.keys().join(" ")),
        field("attempt", message.delivery_attempt()),
    ];
    fields.extend(message.tag().map(|tag| field("tag", tag)));
    fields.extend(
        message
            .message_group()
            .map(|group| field("messageGroup", group)),
    );
    fields.extend(
        message
            .delivery_timestamp()
            .map(|seconds| field("deliverAt", seconds * 1000)),
    );
    for (name, value) in message.properties() {
        fields.push(field(&format!("p.{name}"), value));
    }
    say(fields);
}

fn millis(text: &str) -> Result<Duration> {
    Ok(Duration::from_millis(text.parse()?))
}

fn connection(command: &Fields) -> Result<ClientOption> {
    let mut option = ClientOption::default();
    for (name, value) in command {
        match name.as_str() {
            "endpoints" => option.set_access_url(value.replace(';', ",")),
            "user" => option.set_access_key(value),
            "password" => option.set_secret_key(value),
            "timeoutMillis" => option.set_timeout(millis(value)?),
            "awaitMillis" => option.set_long_polling_timeout(millis(value)?),
            _ => {}
        }
    }
    Ok(option)
}

fn message(command: &Fields) -> Result<impl Message> {
    let properties = command
        .iter()
        .filter_map(|(name, value)| Some((name.strip_prefix("p.")?, value)));
    let mut builder = MessageBuilder::builder().set_properties(properties.collect());
    for (name, value) in command {
        builder = match name.as_str() {
            "topic" => builder.set_topic(value),
            "body" => builder.set_body(BASE64_STANDARD.decode(value)?),
            "tag" => builder.set_tag(value),
            "keys" => builder.set_keys(value.split(' ').collect()),
            "messageGroup" => builder.set_message_group(value),
            "deliverAt" => builder.set_delivery_timestamp(value.parse::<i64>()? / 1000),
            "end" => builder.enable_transaction(),
            _ => builder,
        };
    }
    Ok(builder.build()?)
}

async fn start_producer(command: &Fields) -> Result<Producer> {
    let mut option = ProducerOption::default();
    option.set_topics(vec![&command["topic"]]);
    let mut producer = match command.get("check").cloned() {
        None => Producer::new(option, connection(command)?)?,
        Some(resolution) => {
            let client = command["client"].clone();
            let checker = move |_, half| {
                report(&client, &half);
                match resolution.as_str() {
                    "COMMIT" => TransactionResolution::COMMIT,
                    "ROLLBACK" => TransactionResolution::ROLLBACK,
                    _ => TransactionResolution::UNKNOWN,
                }
            };
            Producer::new_transaction_producer(option, connection(command)?, Box::new(checker))?
        }
    };
    producer.start().await?;
    Ok(producer)
}

/// Returns the message id.
async fn send(producer: &Producer, command: &Fields) -> Result<String> {
    let message = message(command)?;
    let Some(end) = command.get("end") else {
        return Ok(producer.send(message).await?.message_id().to_owned());
    };
    let transaction = producer.send_transaction_message(message).await?;
    let id = transaction.message_id().to_owned();
    match end.as_str() {
        "commit" => transaction.commit().await?,
        "rollback" => transaction.rollback().await?,
        _ => {}
    }
    Ok(id)
}

struct Consumer {
    sdk: SimpleConsumer,
    name: String,
    topic: String,
    filter: FilterExpression,
    /// The last delivery of each message, by message id.
    deliveries: Registry<MessageView>,
}

impl Consumer {
    async fn start(command: &Fields) -> Result<Self> {
        let mut option = SimpleConsumerOption::default();
        option.set_consumer_group(&command["group"]);
        option.set_topics(vec![&command["topic"]]);
        let mut sdk = SimpleConsumer::new(option, connection(command)?)?;
        sdk.start().await?;
        let tags = command.get("tags").map_or("*", String::as_str);
        Ok(Self {
            sdk,
            name: command["client"].clone(),
            topic: command["topic"].clone(),
            filter: match command.get("sql") {
                Some(sql) => FilterExpression::new(FilterType::Sql, sql),
                None => FilterExpression::new(FilterType::Tag, tags),
            },
            deliveries: Registry::default(),
        })
    }

    async fn receive(&self, command: &Fields) -> Result<usize> {
        let max = command["max"].parse()?;
        let invisible = millis(&command["invisibleMillis"])?;
        let messages = self
            .sdk
            .receive_with(&self.topic, &self.filter, max, invisible)
            .await?;
        let count = messages.len();
        for message in messages {
            report(&self.name, &message);
            self.deliveries
                .put(message.message_id().to_owned(), message);
        }
        Ok(count)
    }

    async fn consume_forever(self: Arc<Self>) {
        loop {
            if let Err(error) = self.consume_batch().await {
                eprintln!("{}: {error}", self.name);
                tokio::time::sleep(RETRY_PAUSE).await;
            }
        }
    }

    /// Acknowledges in parallel, to keep up with several producers.
    async fn consume_batch(self: &Arc<Self>) -> Result<()> {
        let mut acks = tokio::task::JoinSet::new();
        for message in self.sdk.receive(&self.topic, &self.filter).await? {
            report(&self.name, &message);
            let consumer = self.clone();
            acks.spawn(async move { consumer.ack_with_retries(&message).await });
        }
        acks.join_all().await.into_iter().collect()
    }

    /// The SDK spreads its calls over dead nodes too, and retries none.
    async fn ack_with_retries(&self, message: &MessageView) -> Result<()> {
        for _ in 1..ACK_ATTEMPTS {
            if self.sdk.ack(message).await.is_ok() {
                return Ok(());
            }
        }
        Ok(self.sdk.ack(message).await?)
    }
}

struct Registry<T>(Mutex<HashMap<String, Arc<T>>>);

impl<T> Default for Registry<T> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<T> Registry<T> {
    fn put(&self, name: String, value: T) {
        self.0.lock().unwrap().insert(name, Arc::new(value));
    }

    fn get(&self, name: &str) -> Arc<T> {
        self.0.lock().unwrap()[name].clone()
    }
}

#[derive(Default)]
struct Driver {
    producers: Registry<Producer>,
    consumers: Registry<Consumer>,
}

impl Driver {
    /// Returns the field of the answer, if the verb has one.
    async fn run(self: Arc<Self>, command: Fields) -> Result<Option<(String, String)>> {
        let client = command["client"].clone();
        match command["verb"].as_str() {
            "producer" => self.producers.put(client, start_producer(&command).await?),
            "simple" => self.consumers.put(client, Consumer::start(&command).await?),
            "push" => {
                tokio::spawn(Arc::new(Consumer::start(&command).await?).consume_forever());
            }
            "send" => {
                let id = send(&self.producers.get(&client), &command).await?;
                return Ok(Some(field("id", id)));
            }
            "receive" => {
                let count = self.consumers.get(&client).receive(&command).await?;
                return Ok(Some(field("count", count)));
            }
            "ack" => {
                let consumer = self.consumers.get(&client);
                let delivery = consumer.deliveries.get(&command["id"]);
                consumer.sdk.ack(&*delivery).await?;
            }
            verb => return Err(format!("the Rust SDK has no {verb}").into()),
        }
        Ok(None)
    }
}

#[tokio::main]
async fn main() -> Result<()> {
    let driver = Arc::new(Driver::default());
    for line in std::io::stdin().lines() {
        let command: Fields = form_urlencoded::parse(line?.as_bytes())
            .into_owned()
            .collect();
        let call = field("call", &command["call"]);
        // The SDK panics when it cannot open a session. A task of its own turns that into an error.
        let task = tokio::spawn(driver.clone().run(command));
        tokio::spawn(async move {
            let result = task.await.unwrap_or_else(|panic| Err(panic.into()));
            let answer = result.unwrap_or_else(|error| Some(field("error", error)));
            say(answer.into_iter().chain([call]));
        });
    }
    std::process::exit(0)
}
