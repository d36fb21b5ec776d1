package io.distsync.boot.internal.method;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

class MethodAnnotationsTest {

    @Retention(RetentionPolicy.RUNTIME)
    @interface Sought {}

    @Sought
    @Retention(RetentionPolicy.RUNTIME)
    @interface Composed {}

    @Composed
    @Cyclic
    @Retention(RetentionPolicy.RUNTIME)
    @interface Cyclic {}

    interface Handler<T> {
        @Cyclic
        void handle(T value);
    }

    interface TextHandler extends Handler<String> {}

    static class Implementation implements TextHandler {
        @Override
        public void handle(String value) {}
    }

    static class Base {
        @Sought
        void run() {}
    }

    static class Subclass extends Base {}

    @ParameterizedTest
    @ValueSource(classes = {Base.class, Subclass.class, TextHandler.class, Implementation.class})
    void inheritedAndComposedAnnotationsAreFound(Class<?> type) {
        assertThat(BeanMethods.of(type, Sought.class)).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(classes = {Subclass.class, DefaultListableBeanFactory.class, String.class, int[].class})
    void classWithoutTheAnnotationIsNotSearched(Class<?> type) {
        assertThat(MethodAnnotations.isCandidate(type, Composed.class)).isFalse();
    }
}
