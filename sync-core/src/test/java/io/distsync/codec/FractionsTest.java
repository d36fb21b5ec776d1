package io.distsync.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.PayloadFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Checks that the test for lost digits accepts each number that the codec has written. */
class FractionsTest {

    record Measurement(float single, double precise) {}

    @Test
    void fractionsOfEachMagnitudeAreReadUnchanged() {
        PayloadFormat<Measurement> format = Codec.json().format(Measurement.class);
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            double number = random.nextGaussian() * Math.pow(10, random.nextInt(-10, 10));
            Measurement value = new Measurement((float) number, number);

            assertThat(format.decode(format.encode(value))).isEqualTo(value);
        }
    }
}
