package io.triadmq.bench.features.tool;

import io.triadmq.bench.features.Trial;
import io.triadmq.bench.features.own.Plain;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.message.SystemTopic;
import java.util.ArrayList;
import java.util.List;

/** A new consumer group with open dead letters. */
record Letters(Admin admin, String group) {
    static Letters create(Trial trial, int count) throws Exception {
        Letters letters = new Letters(Plain.admin(trial), trial.newName());
        String topic = SystemTopic.deadLetterTopic(letters.group);
        letters.admin.consumerGroups().put(GroupSpec.of(letters.group));
        letters.admin.putTopic(TopicSpec.of(topic, 1));
        Plain.fill(trial, count, _ -> new Message(topic, trial.body()));
        return letters;
    }

    /** No two of these are neighbours, so no range covers several. */
    List<ReceivedMessage> everyOther() {
        List<ReceivedMessage> chosen = new ArrayList<>();
        admin.deadLetters().browse(group, letter -> letter.queueOffset() % 2 == 1 || chosen.add(letter));
        return chosen;
    }

    long count(DeadLetterState state) {
        return admin.deadLetters().queues(group).getFirst().count(state);
    }
}
