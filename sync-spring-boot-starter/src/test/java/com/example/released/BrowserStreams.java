package com.example.released;

import static com.example.released.Transcript.onOtherNode;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.run;
import static io.distsync.testsupport.wait.Waits.BOUND;

import io.distsync.SyncMap;
import io.distsync.SyncTopic;
import io.distsync.boot.web.SyncStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Sends a map, a filtered prefix and an entry to browsers, and resumes a stream after a lost connection. */
@Program(releases = "0.4.0", web = true, retainedHeap = 23)
@RestController
public class BrowserStreams {

    @SyncTopic("seats")
    record Seat(String guest, boolean paid) {}

    private final SyncMap<Seat> seats;
    private final Environment environment;

    BrowserStreams(SyncMap<Seat> seats, Environment environment) {
        this.seats = seats;
        this.environment = environment;
    }

    public static void main(String[] arguments) {
        onOtherNode(other -> {
            SyncMap<Seat> remote = other.map(Seat.class);
            remote.put("a/1", new Seat("Ada", true));
            run(BrowserStreams.class, program -> program.book(remote), "--server.address=127.0.0.1", "--server.port=0");
        });
    }

    @GetMapping("/map")
    SyncStream<Seat> map() {
        return SyncStream.of(seats);
    }

    @GetMapping("/paid")
    SyncStream<String> paid() {
        return SyncStream.ofPrefix(seats, "a/")
                .filter((key, seat) -> seat.paid())
                .map(Seat::guest);
    }

    @GetMapping("/entry")
    SyncStream<Seat> entry() {
        return SyncStream.ofEntry(seats, "a/1");
    }

    private void book(SyncMap<Seat> remote) {
        Browser map = new Browser("map", "");
        Browser paid = new Browser("paid", "");
        Browser entry = new Browser("entry", "");
        List.of(map, paid, entry).forEach(browser -> browser.readUntil("CURRENT"));

        remote.commit(commit -> commit.put("a/2", new Seat("Bob", true)).put("b/1", new Seat("Cy", true)));
        map.readUntil("Cy");
        map.leave();
        remote.put("a/1", new Seat("Ada", false));
        remote.remove("a/2");
        remote.put("a/1", new Seat("Dan", true));
        List.of(paid, entry).forEach(browser -> browser.readUntil("Dan"));

        Browser resumed = new Browser("map", map.lastId);
        resumed.readUntil("Dan");
        List.of(paid, entry, resumed).forEach(Browser::leave);
    }

    private final class Browser {

        private final String path;
        private final HttpURLConnection connection;
        private final Iterator<String> lines;
        private String lastId;

        Browser(String path, String lastId) {
            this.path = path;
            this.lastId = lastId;
            try {
                URI address =
                        URI.create("http://127.0.0.1:" + environment.getProperty("local.server.port") + "/" + path);
                connection = (HttpURLConnection) address.toURL().openConnection(Proxy.NO_PROXY);
                connection.setReadTimeout((int) BOUND.toMillis());
                if (!lastId.isEmpty()) {
                    connection.setRequestProperty("Last-Event-ID", lastId);
                }
                print(path, connection.getResponseCode() + " " + connection.getContentType());
                lines = new BufferedReader(new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8))
                        .lines()
                        .iterator();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Prints the messages up to the event that contains the text. Timing decides which status events a browser receives. */
        void readUntil(String text) {
            String data;
            do {
                data = readEvent();
                if (data.startsWith("{")) {
                    print(path, data.replaceAll("\"\\d+-(\\d+)@\\w+\"", "@$1"));
                }
            } while (!data.contains(text));
        }

        private String readEvent() {
            StringBuilder data = new StringBuilder();
            for (String line = lines.next(); !line.isEmpty(); line = lines.next()) {
                String value = line.substring(line.indexOf(':') + 1).strip();
                if (line.startsWith("id:")) {
                    lastId = value;
                } else if (line.startsWith("data:")) {
                    data.append(value);
                }
            }
            return data.toString();
        }

        void leave() {
            connection.disconnect();
        }
    }
}
