package io.distsync.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.Serializable;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import kotlin.Unit;
import org.junit.jupiter.api.Test;

class SerializedValueTest {

    static final class Access implements Serializable {
        static final Access DENIED = new Access();

        int level;
    }

    static final class Retrying implements Serializable {
        int id;
        transient int attempts = 3;
    }

    static class Base {
        long id = 7;
    }

    static final class Derived extends Base implements Serializable {}

    static final class Person implements Serializable {
        final Set<Person> friends = new HashSet<>();
        final String name = String.valueOf(1);

        @Override
        public boolean equals(Object other) {
            return other instanceof Person that && Objects.equals(name, that.name);
        }

        @Override
        public int hashCode() {
            return Objects.hashCode(name);
        }
    }

    @Test
    void constantsKeepTheirIdentity() throws IOException {
        List<Object> original = List.of(Access.DENIED, Unit.INSTANCE, new Access());

        List<Object> copy = SerializedValue.of(original).get();

        assertThat(copy).startsWith(Access.DENIED, Unit.INSTANCE).doesNotContain(original.get(2));
    }

    @Test
    void valuesThatSerializationWouldChangeAreRefused() {
        Person person = new Person();
        person.friends.add(person);

        assertThatThrownBy(() -> SerializedValue.of(new Retrying())).hasMessageContaining("Retrying.attempts");
        assertThatThrownBy(() -> SerializedValue.of(new Derived())).hasMessageContaining("Base.id");
        assertThatThrownBy(() -> SerializedValue.of(person)).hasMessageContaining("does not find its elements");
    }
}
