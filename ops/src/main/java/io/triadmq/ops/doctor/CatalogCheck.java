package io.triadmq.ops.doctor;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.ops.text.Texts;
import io.triadmq.protocol.catalog.CatalogStatus;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/**
 * Checks, for {@code triad doctor}, that the broker groups agree on the catalog: the cluster's members, topics,
 * consumer groups and users. Each broker group keeps its own copy.
 */
final class CatalogCheck {
    private static final String CHECK = "catalog";

    /** A change between two answers makes their digests differ for a moment. */
    private static final int ATTEMPTS = 3;

    private CatalogCheck() {}

    static List<Finding> look(Admin admin) {
        try {
            SortedMap<String, Optional<CatalogStatus>> copies = admin.catalog().status();
            for (int i = 1; i < ATTEMPTS && !behind(copies).isEmpty(); i++) {
                copies = admin.catalog().status();
            }
            return judge(admin.groups(), copies);
        } catch (RequestFailedException e) {
            return List.of(Finding.warn(
                    CHECK,
                    "was not compared between the broker groups: " + e.getMessage(),
                    "run this again when every broker group has a leader, as a user with Get on the cluster"));
        }
    }

    static List<Finding> judge(List<GroupMembers> groups, SortedMap<String, Optional<CatalogStatus>> copies) {
        Set<Finding> findings = new LinkedHashSet<>();
        for (GroupMembers group : groups) {
            List<String> peers = groups.stream()
                    .filter(other -> other.cluster().equals(group.cluster()) && !other.equals(group))
                    .map(GroupMembers::brokerName)
                    .toList();
            String name = group.brokerName();
            CatalogStatus copy = copies.getOrDefault(name, Optional.empty()).orElse(null);
            if (copy != null) {
                copy.differences()
                        .forEach(difference -> findings.add(Finding.fail(
                                CHECK + " entry " + difference.key(),
                                difference.problem(),
                                "choose the broker group whose copy is right, and run triad catalog adopt "
                                        + difference.key() + " --from GROUP")));
                // A drained broker group is no member, even in its own copy.
                List<String> strangers = peers.stream()
                        .filter(peer -> copies.getOrDefault(peer, Optional.empty())
                                        .filter(own -> own.members().contains(peer))
                                        .isPresent()
                                && !copy.members().contains(peer))
                        .toList();
                if (!strangers.isEmpty()) {
                    findings.add(
                            Finding.warn(
                                    CHECK + " of " + name,
                                    "is not shared with " + Texts.list(strangers),
                                    "the leaders must reach each other, and have the same innerClientAuthenticationCredentials"));
                }
            } else if (copies.containsKey(name) && !peers.isEmpty()) {
                findings.add(Finding.warn(
                        CHECK + " of " + name,
                        "there is none, so the broker group misses changes while it is down",
                        "see triad status"));
            }
        }
        Set<String> behind = behind(copies);
        if (!behind.isEmpty()) {
            findings.add(Finding.warn(
                    CHECK,
                    "changes are in flight between " + Texts.list(behind),
                    "run this again; triad status fails if a broker group stays behind"));
        }
        return findings.isEmpty() && !copies.isEmpty()
                ? List.of(Finding.ok(CHECK, "no copies differ"))
                : List.copyOf(findings);
    }

    /** The broker groups whose digest differs from that of another member. */
    private static Set<String> behind(Map<String, Optional<CatalogStatus>> copies) {
        Set<String> names = new TreeSet<>();
        copies.forEach((name, copy) -> copy.ifPresent(own -> {
            if (own.members().stream()
                    .flatMap(member -> copies.getOrDefault(member, Optional.empty()).stream())
                    .anyMatch(other -> other.digest() != own.digest())) {
                names.add(name);
            }
        }));
        return names;
    }
}
