package io.triadmq.bench.site.process;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** The shape of a site. Each service has one consumer group, 4 topics and 2 clients, and every 10 services have the same mix. */
public enum SiteSize {
    TINY(10),
    SMALL(50),
    LARGE(500);

    public static final int QUEUES = 4;
    public static final int TOPICS_PER_SERVICE = 4;
    static final int CLIENTS_PER_SERVICE = 2;
    static final int SERVICES_PER_SENDER = 25;

    private final int services;

    SiteSize(int services) {
        this.services = services;
    }

    public int services() {
        return services;
    }

    public int clients() {
        return services * CLIENTS_PER_SERVICE;
    }

    /** The producers of the process that times sends. Each uses as many topics at the small and the large size. */
    public int senders() {
        return (services + SERVICES_PER_SENDER - 1) / SERVICES_PER_SENDER;
    }

    public List<String> topics() {
        return topicsOf(IntStream.range(0, services));
    }

    /** The topics with orderly consumers. */
    public List<String> keyedTopics() {
        return topicsOf(
                IntStream.range(0, services).filter(service -> ClientKind.of(service, 0) == ClientKind.ORDERLY));
    }

    private static List<String> topicsOf(IntStream services) {
        return services.boxed().flatMap(service -> topicsOf(service).stream()).toList();
    }

    static List<String> topicsOf(int service) {
        return IntStream.range(0, TOPICS_PER_SERVICE)
                .mapToObj(n -> groupOf(service) + "-events-" + n)
                .toList();
    }

    static String groupOf(int service) {
        return "service-" + service;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
