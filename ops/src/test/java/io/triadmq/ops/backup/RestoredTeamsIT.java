package io.triadmq.ops.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.Broker;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicSpec;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("release")
final class RestoredTeamsIT {
    @Test
    void restoredBrokerGroup_hasTheTeams(@TempDir Path directory) throws Exception {
        Path backup = directory.resolve("backup");
        try (BackupFixture fixture = new BackupFixture(directory)) {
            Broker broker = fixture.start(fixture.configure("old"));
            fixture.send(1);
            try (Admin admin = new Admin(fixture.nameServers(), Duration.ofSeconds(60))) {
                admin.putTopic(TopicSpec.of("Mails", 1).withTeam("shop"));
                admin.consumerGroups().put(GroupSpec.of("mailer").withTeam("mail"));
            }
            assertEquals(
                    0,
                    fixture.run("backup", "create", BackupFixture.GROUP, "--to", backup, "-n", fixture.nameServers()));
            broker.close();

            Path restored = fixture.configure("new");
            assertEquals(0, fixture.run("backup", "restore", backup, "-c", restored));
            fixture.start(restored);
            fixture.send(1);

            try (Admin admin = new Admin(fixture.nameServers(), Duration.ofSeconds(60))) {
                assertEquals("shop", admin.teams().ofTopic("Mails"));
                assertEquals("mail", admin.teams().ofConsumerGroup("mailer"));
            }
        }
    }
}
