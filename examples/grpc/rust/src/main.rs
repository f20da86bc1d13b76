//! Sends three messages with RocketMQ's gRPC SDK and receives them. Nothing here is specific to TriadMQ.

use std::collections::HashSet;

use rocketmq::conf::{ClientOption, ProducerOption, SimpleConsumerOption};
use rocketmq::error::ClientError;
use rocketmq::model::common::{FilterExpression, FilterType};
use rocketmq::model::message::MessageBuilder;
use rocketmq::{Producer, SimpleConsumer};

const TOPIC: &str = "ExampleParcels";

async fn send(client: ClientOption, parcels: &[&str]) -> Result<HashSet<String>, ClientError> {
    let mut option = ProducerOption::default();
    option.set_topics(vec![TOPIC]);
    let mut producer = Producer::new(option, client)?;
    producer.start().await?;
    let mut ids = HashSet::new();
    for &parcel in parcels {
        let message = MessageBuilder::builder()
            .set_topic(TOPIC)
            .set_tag("shipped")
            .set_keys(vec![parcel])
            .set_body(parcel.into())
            .build()?;
        // This SDK does not retry. A real application sends again after an error.
        let receipt = producer.send(message).await?;
        println!("sent {parcel}, id {}", receipt.message_id());
        ids.insert(receipt.message_id().to_owned());
    }
    producer.shutdown().await?;
    Ok(ids)
}

async fn receive(
    client: ClientOption,
    mut missing_ids: HashSet<String>,
) -> Result<(), ClientError> {
    let mut option = SimpleConsumerOption::default();
    option.set_consumer_group("example-rust-tracking");
    option.set_topics(vec![TOPIC]);
    let mut consumer = SimpleConsumer::new(option, client)?;
    consumer.start().await?;
    let filter = FilterExpression::new(FilterType::Tag, "shipped");
    while !missing_ids.is_empty() {
        for message in consumer.receive(TOPIC, &filter).await? {
            let parcel = String::from_utf8_lossy(message.body());
            println!("received {parcel}, id {}", message.message_id());
            consumer.ack(&message).await?;
            missing_ids.remove(message.message_id());
        }
    }
    consumer.shutdown().await
}

#[tokio::main]
async fn main() -> Result<(), ClientError> {
    let endpoints = std::env::var("GRPC_ENDPOINTS").unwrap_or("127.0.0.1:8081".into());
    let mut client = ClientOption::default();
    // This SDK separates addresses with commas.
    client.set_access_url(endpoints.replace(';', ","));
    let ids = send(client.clone(), &["parcel-1", "parcel-2", "parcel-3"]).await?;
    receive(client, ids).await
}
