package io.triadmq.bench.features.tool;

import io.triadmq.bench.features.Baseline;
import io.triadmq.bench.features.Feature;
import io.triadmq.bench.features.Trial;
import io.triadmq.bench.features.own.Plain;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.ops.console.Console;
import io.triadmq.ops.console.ConsoleConfig;
import io.triadmq.protocol.deadletter.DeadLetterState;
import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The rows of the console's actions on several dead letters: the review and the confirmation, for up to one page of scattered ones. The
 * console runs in the benchmark's JVM.
 */
final class ConsoleRows {
    private static final Baseline.Floor ONE_FORM =
            new Baseline.Floor("1 discard, plain read and `sendAsync`", ConsoleRows::floor);
    private static final String DISCARD = "&discard=true";

    private ConsoleRows() {}

    static List<Feature> all() {
        return List.of(
                row("console/discard", DISCARD, DeadLetterState.DISCARDED),
                row("console/resend", "", DeadLetterState.RESENT),
                row("console/resend-again", "&again=true", DeadLetterState.RESENT));
    }

    private static Feature row(String name, String button, DeadLetterState state) {
        return new Feature(
                name,
                1,
                trial -> {
                    Letters letters = Letters.create(trial, 2 * trial.items());
                    List<ReceivedMessage> chosen = letters.everyOther().reversed();
                    Browser browser = new Browser(trial, letters.group());
                    trial.time(() -> browser.submit(chosen, button));
                    trial.expect("changed dead letters", trial.items(), letters.count(state));
                },
                ONE_FORM);
    }

    private static void floor(Trial trial) throws Exception {
        Letters letters = Letters.create(trial, 2 * trial.items());
        String topic = trial.newTopic();
        Browser browser = new Browser(trial, letters.group());
        trial.time(() -> {
            browser.submit(letters.everyOther().subList(0, 1), DISCARD);
            Plain.fill(trial, trial.items(), _ -> new Message(topic, trial.body()));
        });
        trial.expect("discarded dead letters", 1, letters.count(DeadLetterState.DISCARDED));
    }

    /** Signed in at a new console, with a consumer group's dead letters open. */
    private static final class Browser {
        private final HttpClient http;
        private final URI page;
        private final String csrf;

        Browser(Trial trial, String group) throws IOException, InterruptedException {
            Console console =
                    trial.closeAtEnd(Console.start(new ConsoleConfig("127.0.0.1", 0, null, trial.nameServers())));
            http = trial.closeAtEnd(
                    HttpClient.newBuilder().cookieHandler(new CookieManager()).build());
            page = console.address().resolve("/dead-letters/" + group);
            send(HttpRequest.newBuilder(console.signInLink().orElseThrow()));
            csrf = "csrf=" + field(send(HttpRequest.newBuilder(page)), "csrf");
        }

        void submit(List<ReceivedMessage> letters, String button) throws IOException, InterruptedException {
            String ticked = letters.stream()
                    .map(letter -> "&letter=" + letter.queue().brokerName() + ":"
                            + letter.queue().queueId() + ":" + letter.queueOffset())
                    .collect(Collectors.joining());
            String review = post(page, csrf + ticked + button);
            post(page.resolve("/confirm"), csrf + "&ticket=" + field(review, "ticket"));
        }

        private String post(URI target, String form) throws IOException, InterruptedException {
            return send(HttpRequest.newBuilder(target)
                    .header("Origin", "http://" + page.getAuthority())
                    .POST(HttpRequest.BodyPublishers.ofString(form)));
        }

        private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
            HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() >= 400) {
                throw new IOException(
                        "the console answered " + response.uri().getPath() + " with " + response.statusCode());
            }
            return response.body();
        }

        private static String field(String html, String name) throws IOException {
            Matcher input =
                    Pattern.compile("name=\"" + name + "\" value=\"([^\"]+)\"").matcher(html);
            if (!input.find()) {
                throw new IOException("the console's page has no field " + name);
            }
            return input.group(1);
        }
    }
}
