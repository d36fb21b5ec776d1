package io.distsync.backend.kafka;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.distsync.HeldMonitors;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** Gives each client the errors that it treats as fatal. The node is alone, so no other node can send for it. */
@ServerTest
@SuppressWarnings("NullAway.Init") // Each test calls connect().
@FullBuildTest
class KafkaClientRecoveryTest {

    private static final Topic<Integer> TOPIC =
            Topic.of("numbers", Integer.class).withInitial(() -> 0);

    private static RelayedKafka servers;

    private final AtomicInteger injected = new AtomicInteger();
    private KafkaSyncBackend backend;
    private SyncService service;

    @BeforeAll
    static void start() {
        servers = new RelayedKafka();
    }

    @AfterAll
    static void stop() {
        servers.close();
    }

    @AfterEach
    void close() {
        servers.relay.onResponse(response -> {});
        service.close();
        backend.close();
    }

    @Test
    @DisplayName("F29: the producer recovers from a rejected producer id")
    void producerRecoversFromARejectedProducerId() {
        producerRecovers(Errors.INVALID_PRODUCER_ID_MAPPING);
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "CLUSTER_AUTHORIZATION_FAILED",
                "TOPIC_AUTHORIZATION_FAILED",
                "UNSUPPORTED_VERSION",
                "UNSUPPORTED_FOR_MESSAGE_FORMAT",
                "PRODUCER_FENCED",
                "INVALID_PRODUCER_EPOCH",
                "OUT_OF_ORDER_SEQUENCE_NUMBER"
            })
    void producerRecovers(Errors error) {
        connect(Map.of());
        inject(
                ProduceResponseData.class,
                response -> response.responses()
                        .forEach(topic ->
                                topic.partitionResponses().forEach(partition -> partition.setErrorCode(error.code()))));
        increment();

        assertRecovery();
    }

    @Test
    void producerRecoversFromAFailedInitialization() {
        inject(InitProducerIdResponseData.class, response -> response.setErrorCode(Errors.UNKNOWN_SERVER_ERROR.code()));
        connect(Map.of());

        assertRecovery();
    }

    @ParameterizedTest
    @EnumSource(names = {"CORRUPT_MESSAGE", "UNSUPPORTED_VERSION", "OFFSET_OUT_OF_RANGE", "TOPIC_AUTHORIZATION_FAILED"})
    void consumerRecovers(Errors error) {
        connect(Map.of());
        inject(
                FetchResponseData.class,
                response -> response.responses()
                        .forEach(topic ->
                                topic.partitions().forEach(partition -> partition.setErrorCode(error.code()))));
        eventually().until(() -> {
            increment();
            return !backend.broadcaster().brings(TOPIC.name());
        });

        assertRecovery();
    }

    /** The fault outlasts the request timeout, after which the admin client gives up its pending metadata request. */
    @Test
    void allClientsRecoverFromARejectedLogin() {
        connect(Map.of("request.timeout.ms", 3_000));
        inject(
                SaslAuthenticateResponseData.class,
                response -> response.setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code()));
        servers.relay.cut();
        increment();
        eventually()
                .during(Duration.ofSeconds(10))
                .until(() -> !backend.broadcaster().isAble());

        assertRecovery();
    }

    @Test
    void recordsArriveWhereIdempotentWritesAreForbidden() {
        inject(
                InitProducerIdResponseData.class,
                response -> response.setErrorCode(Errors.CLUSTER_AUTHORIZATION_FAILED.code()));
        connect(Map.of("enable.idempotence", false));

        assertRecordsArrive();
        assertThat(injected).hasValue(0);
    }

    /** Before JDK 24, a wait for the appender would deadlock with virtual threads that await such a monitor. */
    @Test
    void consumerLogsOutsideTheMonitorsOfTheLibrary() {
        List<String> lines = new CopyOnWriteArrayList<>();
        List<String> monitors = new CopyOnWriteArrayList<>();
        var appender = new UnsynchronizedAppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent line) {
                lines.add(line.getMessage());
                monitors.addAll(HeldMonitors.classNames());
            }
        };
        Logger consumer = (Logger) LoggerFactory.getLogger("org.apache.kafka.clients.consumer");
        appender.start();
        consumer.addAppender(appender);
        consumer.setLevel(Level.INFO);
        try {
            connect(Map.of());
            assertRecordsArrive();
        } finally {
            consumer.setLevel(null);
            consumer.detachAppender(appender);
        }
        assertThat(lines).anyMatch(line -> line.contains("Seeking to offset"));
        assertThat(monitors).noneMatch(name -> name.startsWith("io.distsync."));
    }

    private void connect(Map<String, ?> overrides) {
        backend = servers.connect(servers.store(), overrides);
        service = SyncService.builder(backend).timeout(Duration.ofSeconds(30)).build();
        var unused = service.sync(TOPIC);
    }

    private <R> void inject(Class<R> type, Consumer<R> fault) {
        servers.relay.onResponse(response -> {
            if (type.isInstance(response)) {
                fault.accept(type.cast(response));
                injected.incrementAndGet();
            }
        });
    }

    private void assertRecovery() {
        eventually().until(() -> injected.get() > 0);
        servers.relay.onResponse(response -> {});
        servers.awaitEmptyOutbox();
        assertRecordsArrive();
    }

    private void assertRecordsArrive() {
        eventually().until(() -> backend.broadcaster().brings(TOPIC.name()));
        long before = KafkaStore.delivered(backend);
        eventually().until(() -> {
            increment();
            return KafkaStore.delivered(backend) > before;
        });
        servers.awaitEmptyOutbox();
    }

    private void increment() {
        service.optimisticUpdate(TOPIC, number -> number + 1);
    }
}
