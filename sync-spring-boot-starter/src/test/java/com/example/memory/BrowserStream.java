package com.example.memory;

import static com.example.memory.Measurement.run;

import io.distsync.SyncMap;
import io.distsync.SyncTopic;
import io.distsync.boot.web.SyncStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Sends a small map to a browser. */
@Measured
@RestController
public class BrowserStream {

    @SyncTopic("seats")
    record Seat(String guest) {}

    private final SyncMap<Seat> seats;
    private final Environment environment;

    BrowserStream(SyncMap<Seat> seats, Environment environment) {
        this.seats = seats;
        this.environment = environment;
    }

    public static void main(String[] arguments) {
        run(BrowserStream.class, BrowserStream::browse);
    }

    @GetMapping("/seats")
    SyncStream<Seat> seats() {
        return SyncStream.of(seats);
    }

    private void browse() {
        seats.put("1", new Seat("Ada"));
        URI address = URI.create("http://127.0.0.1:" + environment.getProperty("local.server.port") + "/seats");
        try (BufferedReader page = new BufferedReader(new InputStreamReader(
                address.toURL().openConnection(Proxy.NO_PROXY).getInputStream(), StandardCharsets.UTF_8))) {
            var unused = page.lines()
                    .filter(line -> line.contains("Ada"))
                    .findFirst()
                    .orElseThrow();
            Measurement.measureHeap();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
