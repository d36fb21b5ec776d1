import io.distsync.codec.Codec;
import java.util.List;
import lombok.Builder;
import lombok.Data;
import lombok.Getter;
import lombok.Value;
import lombok.experimental.SuperBuilder;
import lombok.extern.jackson.Jacksonized;

public class Prices {

    @Value
    @Builder
    @Jacksonized
    public static class Immutable {
        int cents;
        String item;
    }

    @Data
    @Builder
    @Jacksonized
    public static class Mutable {
        private int cents;
        private String item;
    }

    @Getter
    @SuperBuilder
    @Jacksonized
    public static class Extensible {
        private final int cents;
        private final String item;
    }

    public static void main(String[] arguments) {
        for (Object price : List.of(
                Immutable.builder().item("tea").cents(5).build(),
                Mutable.builder().item("tea").cents(5).build(),
                Extensible.builder().item("tea").cents(5).build())) {
            try {
                byte[] json = Codec.json().format(price.getClass()).encode(price);
                System.out.println("stored " + new String(json));
            } catch (IllegalArgumentException e) {
                System.out.println("refused " + e.getMessage());
            }
        }
    }
}
