package io.distsync.codec;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FinalFieldTest {

    public static class Cart {
        private final List<String> items = new ArrayList<>();

        public List<String> getItems() {
            return items;
        }
    }

    @Test
    void refusalOfAFinalCollectionNamesTheRemedy() {

        Cart cart = new Cart();
        cart.getItems().add("tea");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Codec.json().format(Cart.class).encode(cart))
                .withMessageContainingAll("'items'", "remove its final modifier");
    }
}
