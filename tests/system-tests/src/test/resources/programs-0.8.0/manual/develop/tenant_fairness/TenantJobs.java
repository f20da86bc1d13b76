package manual.develop.tenant_fairness;

import io.triadmq.client.Message;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.SharedConsumer;

/** Limits the workers that one tenant can occupy. The consumer group needs order per key. */
final class TenantJobs {
    static final int KEYS_PER_TENANT = 4;
    static final int WORKERS = 16;

    private TenantJobs() {}

    static Message job(String tenant, long number, byte[] body) {
        return new Message("Jobs", body).withShardingKey(tenant + "/" + Math.floorMod(number, KEYS_PER_TENANT));
    }

    static SharedConsumer startWorkers(String nameServers, String group, SharedListener listener) {
        return SharedConsumer.builder(group)
                .nameServers(nameServers)
                .subscribe("Jobs", "*")
                .startPosition(StartPosition.first())
                .threads(WORKERS)
                .start(listener);
    }
}
