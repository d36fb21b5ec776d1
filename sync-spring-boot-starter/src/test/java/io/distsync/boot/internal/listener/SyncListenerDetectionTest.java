package io.distsync.boot.internal.listener;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.SyncListener;
import io.distsync.boot.autoconfigure.AppState;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.core.annotation.AliasFor;
import org.springframework.stereotype.Component;

/** Tests listener methods on inherited, proxied, lazy and prototype beans. */
class SyncListenerDetectionTest extends AbstractSyncListenerTest {

    @Test
    void privateAndInheritedMethodsAreCalled() {
        runner.withUserConfiguration(Inheriting.class).run(context -> {
            send(context, 1);
            eventually().until(() -> received(context).size() == 2);
            assertThat(received(context).all()).containsExactlyInAnyOrder("private 1", "inherited 1");
        });
    }

    @Test
    void inheritedGenericMethodResolvesStateType() {
        runner.withUserConfiguration(Concrete.class).run(context -> {
            send(context, 1);
            assertThat(received(context).next()).isEqualTo("generic 1");
        });
    }

    @Test
    void annotationMayBeComposed() {
        runner.withUserConfiguration(Composed.class).run(context -> {
            send(context, 1);
            assertThat(received(context).next()).isEqualTo("composed 1");
            assertThat(registry(context).ids()).containsExactly("my-id");
        });
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void secondAnnotationIsReported(CapturedOutput output) {
        runner.withBean(AnnotatedTwice.class)
                .run(context -> assertThat(output).contains("AnnotatedTwice", "only one of its listener annotations"));
    }

    @Test
    void configurationClassMethodIsCalled() {
        runner.withUserConfiguration(ListenerConfiguration.class).run(context -> {
            send(context, 1);
            assertThat(received(context).next()).isEqualTo("configuration 1");
        });
    }

    @Test
    void aspectsApplyToAClassProxy() {
        runner.withUserConfiguration(Proxies.class, Proxied.class).run(context -> {
            assertThat(AopUtils.isCglibProxy(context.getBean(Proxied.class))).isTrue();
            send(context, 1);
            eventually().until(() -> received(context).size() == 3);
            assertThat(received(context).all()).containsExactlyInAnyOrder("package 1", "private 1", "final 1");
            assertThat(context.getBean(Intercepted.class).names).containsExactly("ofPackage");
        });
    }

    @Test
    void aspectsApplyToAnInterfaceProxy() {
        runner.withUserConfiguration(Proxies.class, ProxiedByInterface.class).run(context -> {
            send(context, 1);
            eventually().until(() -> received(context).size() == 2);
            assertThat(received(context).all()).containsExactlyInAnyOrder("interface 1", "class 1");
            assertThat(context.getBean(Intercepted.class).names).containsExactly("ofInterface");
        });
    }

    @Test
    void lazyBeanIsCreatedByTheFirstCall() {
        runner.withUserConfiguration(LazyOne.class).run(context -> {
            assertThat(context.getBeanFactory().containsSingleton("syncListenerDetectionTest.LazyOne"))
                    .isFalse();
            send(context, 1);
            assertThat(received(context).next()).isEqualTo("lazy 1");
        });
    }

    @Test
    void prototypeIsCreatedForEachCall() {
        runner.withUserConfiguration(PrototypeOne.class).run(context -> {
            send(context, 1);
            send(context, 2);
            assertThat(received(context).next()).isNotEqualTo(received(context).next());
            assertThat(registry(context).ids()).hasSize(1);
        });
    }

    @Configuration
    static class ListenerConfiguration {

        private final Deliveries received;

        ListenerConfiguration(Deliveries received) {
            this.received = received;
        }

        @SyncListener
        void listen(AppState state) {
            received.add("configuration " + state.counter());
        }
    }

    abstract static class Parent {

        abstract Deliveries received();

        @SyncListener
        void inherited(AppState state) {
            received().add("inherited " + state.counter());
        }
    }

    @Component
    static class Inheriting extends Parent {

        private final Deliveries received;

        Inheriting(Deliveries received) {
            this.received = received;
        }

        @Override
        Deliveries received() {
            return received;
        }

        @SyncListener
        @SuppressWarnings("UnusedMethod")
        private void hidden(AppState state) {
            received.add("private " + state.counter());
        }
    }

    abstract static class Generic<T> {

        @SyncListener
        void listen(T state) {
            received(state);
        }

        abstract void received(T state);
    }

    @Component
    static class Concrete extends Generic<AppState> {

        private final Deliveries received;

        Concrete(Deliveries received) {
            this.received = received;
        }

        @Override
        void received(AppState state) {
            received.add("generic " + state.counter());
        }
    }

    @Retention(RetentionPolicy.RUNTIME)
    @SyncListener
    @interface MyListener {

        @AliasFor(annotation = SyncListener.class, attribute = "id")
        String name();
    }

    @Component
    record Composed(Deliveries received) {

        @MyListener(name = "my-id")
        void listen(AppState state) {
            received.add("composed " + state.counter());
        }
    }

    @Component
    @Lazy
    record LazyOne(Deliveries received) {

        @SyncListener
        void listen(AppState state) {
            received.add("lazy " + state.counter());
        }
    }

    @Component
    @Scope("prototype")
    static class PrototypeOne {

        private static final AtomicInteger CREATED = new AtomicInteger();

        private final Deliveries received;
        private final int number = CREATED.incrementAndGet();

        PrototypeOne(Deliveries received) {
            this.received = received;
        }

        @SyncListener
        void listen(AppState state) {
            received.add("instance " + number);
        }
    }

    @Component
    static class Proxied {

        private Deliveries received;

        @Autowired
        void use(Deliveries it) {
            received = it;
        }

        @SyncListener
        void ofPackage(AppState state) {
            received.add("package " + state.counter());
        }

        @SyncListener
        @SuppressWarnings("UnusedMethod")
        private void ofPrivate(AppState state) {
            received.add("private " + state.counter());
        }

        @SyncListener
        public final void ofFinal(AppState state) {
            received.add("final " + state.counter());
        }
    }

    interface Listening {

        void ofInterface(AppState state);
    }

    @Component
    static class ProxiedByInterface implements Listening {

        private final Deliveries received;

        ProxiedByInterface(Deliveries received) {
            this.received = received;
        }

        @Override
        @SyncListener
        public void ofInterface(AppState state) {
            received.add("interface " + state.counter());
        }

        @SyncListener
        void ofClass(AppState state) {
            received.add("class " + state.counter());
        }
    }

    static class Intercepted {

        private final List<String> names = new CopyOnWriteArrayList<>();
    }

    /** Proxies the beans above, as an auto-proxy creator would. */
    @Configuration(proxyBeanMethods = false)
    static class Proxies {

        @Bean
        static Intercepted intercepted() {
            return new Intercepted();
        }

        @Bean
        static BeanPostProcessor proxying(Intercepted intercepted) {
            return new BeanPostProcessor() {
                @Override
                public Object postProcessAfterInitialization(Object bean, String beanName) {
                    if (!(bean instanceof Proxied || bean instanceof ProxiedByInterface)) {
                        return bean;
                    }
                    ProxyFactory factory = new ProxyFactory(bean);
                    factory.setProxyTargetClass(bean instanceof Proxied);
                    factory.addAdvice((MethodInterceptor) invocation -> {
                        intercepted.names.add(invocation.getMethod().getName());
                        return invocation.proceed();
                    });
                    return factory.getProxy();
                }
            };
        }
    }

    static class AnnotatedTwice {

        @MyListener(name = "second")
        @SyncListener(topic = "other")
        void changed(AppState state) {}
    }
}
