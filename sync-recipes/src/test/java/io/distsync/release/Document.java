package io.distsync.release;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;

/** A value with a field of each kind that applications store. */
record Document(
        String title,
        long number,
        double ratio,
        boolean open,
        BigDecimal price,
        Instant createdAt,
        LocalDate due,
        Duration effort,
        Kind kind,
        Optional<String> note,
        List<Line> lines) {

    enum Kind {
        DRAFT,
        FINAL
    }

    record Line(String text, int count) {}

    static Document of(String title, long number) {
        return new Document(
                title,
                number,
                number / 8.0,
                number % 2 == 0,
                new BigDecimal("12345678901234567890.10"),
                Instant.parse("2026-12-01T10:15:30.123456789Z"),
                LocalDate.parse("2026-12-24"),
                Duration.ofMillis(90_500),
                Kind.FINAL,
                number % 2 == 0 ? Optional.of("\"quoted\"\n\\ and \u0000") : Optional.empty(),
                List.of(new Line("Zoë, 漢字, \uD83D\uDE00", 1), new Line("", -1)));
    }
}
