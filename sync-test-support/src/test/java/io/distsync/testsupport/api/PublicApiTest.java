package io.distsync.testsupport.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

public class PublicApiTest {

    private static final String PREFIX = PublicApiTest.class.getName() + ".";

    private final PublicApi api =
            PublicApi.ofModule(PublicApiTest.class, type -> type.getEnclosingClass() == PublicApiTest.class);

    public interface Shape<N extends Number> {

        N area() throws IOException;

        default int corners() {
            return 0;
        }
    }

    abstract static class Named {

        public String label() {
            return "";
        }
    }

    public static class Square extends Named implements Shape<Integer> {

        protected long side;
        int internal;

        @Override
        public Integer area() {
            return 1;
        }

        @Override
        public String toString() {
            return "square";
        }
    }

    public record Point(int x) {}

    public enum Colour {
        RED
    }

    @Test
    void listsWhatUsersCanReach() {
        assertThat(api.elements().stream().map(element -> element.replace(PREFIX, "")))
                .containsExactly(
                        "constructor Point(int)",
                        "constructor Square()",
                        "field Colour.RED: Colour static",
                        "field Square.side: long",
                        "method Point.x(): int",
                        "method Shape.area(): N throws IOException abstract",
                        "method Shape.corners(): int",
                        "method Square.area(): Integer",
                        "method Square.label(): String",
                        "type Colour enum",
                        "type Point record",
                        "type Shape<N extends Number> interface",
                        "type Square class",
                        "type Square is Shape");
    }
}
