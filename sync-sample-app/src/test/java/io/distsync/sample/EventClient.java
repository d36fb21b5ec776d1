package io.distsync.sample;

import static io.distsync.testsupport.wait.Waits.BOUND;

import io.distsync.version.Version;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/** Reads an event stream in the background, as a browser would. */
final class EventClient implements AutoCloseable {

    private final HttpResponse<InputStream> response;
    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> statuses = new LinkedBlockingQueue<>();
    private final CountDownLatch ended = new CountDownLatch(1);

    private EventClient(HttpResponse<InputStream> response) {
        this.response = response;
        Thread reader = new Thread(this::read, "event-client");
        reader.setDaemon(true);
        reader.start();
    }

    static EventClient connect(HttpClient http, URI uri) {
        HttpRequest request = HttpRequest.newBuilder(uri)
                .header("Accept", "text/event-stream")
                .build();
        try {
            return new EventClient(http.send(request, BodyHandlers.ofInputStream()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    int status() {
        return response.statusCode();
    }

    String header(String name) {
        return response.headers().firstValue(name).orElse("");
    }

    /** Waits for the next state. */
    Event next() throws InterruptedException {
        return next(events);
    }

    /** Skips the {@code status} events up to one with the given status. */
    void awaitStatus(String status) throws InterruptedException {
        String received = next(statuses);
        while (!received.equals(status)) {
            received = next(statuses);
        }
    }

    private static <E> E next(BlockingQueue<E> queue) throws InterruptedException {
        E event = queue.poll(BOUND.toSeconds(), TimeUnit.SECONDS);
        if (event == null) {
            throw new AssertionError("no event within " + BOUND.toSeconds() + " s");
        }
        return event;
    }

    /** Waits for the server to end the stream. Returns {@code false} on timeout. */
    boolean awaitEnd() throws InterruptedException {
        return ended.await(BOUND.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public void close() throws IOException {
        response.body().close();
    }

    private void read() {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
            String type = "";
            StringBuilder data = new StringBuilder();
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith("event:")) {
                    type = line.substring("event:".length());
                } else if (line.startsWith("data:")) {
                    data.append(line.substring("data:".length()));
                } else if (line.isEmpty() && !data.isEmpty()) {
                    dispatch(type, data.toString());
                    type = "";
                    data.setLength(0);
                }
            }
        } catch (IOException e) {
            // The client or the server closed the stream.
        } finally {
            ended.countDown();
        }
    }

    private void dispatch(String type, String data) {
        if (type.equals("status")) {
            statuses.add(data);
        } else if (type.isEmpty()) {
            JsonNode message = Api.JSON.readTree(data);
            message.path("earlier").forEach(change -> events.add(new Event(false, change)));
            events.add(new Event(message.at("/reset").asBoolean(), message));
        }
    }

    /** One state of a message. */
    record Event(boolean reset, JsonNode json) {

        long version() {
            return Version.of(json.at("/version").asString()).revision();
        }

        long counter() {
            return json.at("/value/counter").asLong();
        }
    }
}
