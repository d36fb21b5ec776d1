package io.distsync.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.PayloadFormat;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.internal.codec.ExactFormat;
import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.Vector;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import javax.xml.datatype.DatatypeFactory;
import javax.xml.datatype.XMLGregorianCalendar;
import javax.xml.namespace.QName;
import javax.xml.parsers.DocumentBuilderFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.json.JsonMapper;

/** Stores the classes of the JDK that Jackson supports, and those that it would read back as something else. */
@SuppressWarnings({"JavaUtilDate", "JdkObsolete", "UnnecessaryStringBuilder"}) // applications use such types
class JdkClassesTest {

    private static final List<Integer> NUMBERS = List.of(3, 1, 2);
    private static final Map<String, Integer> ENTRIES = Map.of("a", 1, "b", 2);

    private final LocalSyncBackend backend = LocalSyncBackend.create();
    private final SyncService service = SyncService.using(backend);

    record Box<T>(T content) {}

    @AfterEach
    void close() {
        service.close();
        backend.close();
    }

    static Stream<Arguments> scalars() throws Exception {
        DatatypeFactory xml = DatatypeFactory.newInstance();
        Stream<Object> declaredAsTheirClass = Stream.of(
                "a",
                'a',
                true,
                (byte) 1,
                (short) 1,
                1,
                1L,
                1.5f,
                1.5,
                BigInteger.TEN,
                new BigDecimal("1.10"),
                new UUID(1, 2),
                Locale.CANADA_FRENCH,
                Locale.ROOT,
                Currency.getInstance("EUR"),
                URI.create("urn:a:b"),
                URI.create("file:/a").toURL(),
                new File("a").getAbsoluteFile(),
                String.class,
                Pattern.compile("(?i)a+"),
                new StringBuilder("a"),
                new StringBuffer("a"),
                new AtomicInteger(1),
                new AtomicLong(1),
                new AtomicBoolean(true),
                OptionalInt.of(1),
                OptionalLong.of(1),
                OptionalDouble.of(1.5),
                new Date(5),
                new Timestamp(5),
                Time.valueOf("10:11:12"),
                Instant.ofEpochSecond(1, 1),
                Duration.ofNanos(5),
                Period.of(1, 2, 3),
                LocalDate.of(2020, 1, 2),
                LocalTime.of(1, 2),
                LocalDateTime.of(2020, 1, 2, 3, 4),
                OffsetTime.parse("10:15+01:00"),
                OffsetDateTime.parse("2020-01-02T10:15+01:00"),
                ZonedDateTime.parse("2020-01-02T10:15+01:00[Europe/Paris]"),
                Year.of(2020),
                YearMonth.of(2020, 1),
                MonthDay.of(1, 2),
                Month.MAY,
                DayOfWeek.MONDAY,
                ZoneOffset.ofHours(2),
                new QName("a"),
                new StackTraceElement("a", "b", "c", 1),
                new ReentrantLock(),
                new ReentrantReadWriteLock(),
                new IllegalStateException("a"),
                new RuntimeException("a", new Throwable("b")));
        return Stream.concat(
                declaredAsTheirClass.map(value -> sample(value.getClass(), value)),
                Stream.of(
                        sample(CharSequence.class, "a"),
                        sample(Number.class, 1),
                        sample(Charset.class, StandardCharsets.UTF_8),
                        sample(Path.class, Path.of("a").toAbsolutePath()),
                        sample(TimeZone.class, TimeZone.getTimeZone("Europe/Paris")),
                        sample(ZoneId.class, ZoneId.of("Europe/Paris")),
                        sample(InetAddress.class, InetAddress.getByAddress(new byte[] {127, 0, 0, 1})),
                        sample(ByteBuffer.class, ByteBuffer.wrap(new byte[] {1})),
                        sample(javax.xml.datatype.Duration.class, xml.newDuration("P1D")),
                        sample(XMLGregorianCalendar.class, xml.newXMLGregorianCalendar("2020-01-02T03:04:05.000Z")),
                        numbers(Optional.class, Optional.of(1)),
                        numbers(AtomicReference.class, new AtomicReference<>(1)),
                        entries(Map.Entry.class, Map.entry("a", 1))));
    }

    static Stream<Arguments> containers() {
        Stream<Collection<Integer>> queues = Stream.of(
                new ArrayDeque<>(NUMBERS),
                new LinkedList<>(NUMBERS),
                new ConcurrentLinkedQueue<>(NUMBERS),
                new ConcurrentLinkedDeque<>(NUMBERS),
                new LinkedBlockingQueue<>(NUMBERS),
                new LinkedBlockingDeque<>(NUMBERS),
                new LinkedTransferQueue<>(NUMBERS));
        Stream<Collection<Integer>> others = Stream.of(
                new ArrayList<>(NUMBERS),
                new Vector<>(NUMBERS),
                new CopyOnWriteArrayList<>(NUMBERS),
                new HashSet<>(NUMBERS),
                new LinkedHashSet<>(NUMBERS),
                new TreeSet<>(NUMBERS),
                new CopyOnWriteArraySet<>(NUMBERS),
                new ConcurrentSkipListSet<>(NUMBERS));
        Stream<Map<String, Integer>> maps = Stream.of(
                new HashMap<>(ENTRIES),
                new LinkedHashMap<>(ENTRIES),
                new TreeMap<>(ENTRIES),
                new Hashtable<>(ENTRIES),
                new ConcurrentHashMap<>(ENTRIES),
                new ConcurrentSkipListMap<>(ENTRIES));
        return Stream.of(
                        queues.flatMap(each -> Stream.of(numbers(each.getClass(), each), numbers(Queue.class, each))),
                        others.flatMap(each -> Stream.of(
                                numbers(each.getClass(), each),
                                numbers(each instanceof Set ? Set.class : List.class, each))),
                        maps.flatMap(each -> Stream.of(entries(each.getClass(), each), entries(Map.class, each))),
                        Stream.of(
                                numbers(Deque.class, new ArrayDeque<>(NUMBERS)),
                                numbers(PriorityQueue.class, new PriorityQueue<>(NUMBERS)),
                                numbers(PriorityBlockingQueue.class, new PriorityBlockingQueue<>(NUMBERS)),
                                numbers(ArrayBlockingQueue.class, new ArrayBlockingQueue<>(3, false, NUMBERS)),
                                numbers(Iterable.class, NUMBERS),
                                numbers(Collection.class, new TreeMap<>(ENTRIES).values()),
                                numbers(Collection.class, Collections.unmodifiableCollection(NUMBERS)),
                                numbers(List.class, Collections.synchronizedList(NUMBERS)),
                                numbers(List.class, Arrays.asList(1, 2)),
                                sample(new GenericType(EnumSet.class, Month.class), EnumSet.of(Month.MAY)),
                                sample(
                                        new GenericType(EnumMap.class, Month.class, Integer.class),
                                        new EnumMap<>(Map.of(Month.MAY, 1)))))
                .flatMap(each -> each);
    }

    @ParameterizedTest
    @MethodSource({"scalars", "containers"})
    void classSurvives(Type declared, Object value) {
        assertThat(described(readBack(new GenericType(Box.class, declared), new Box<>(value))
                        .content()))
                .isEqualTo(described(value));
    }

    private static Object described(Object value) {
        if (value instanceof Set || value instanceof Map || value instanceof XMLGregorianCalendar) {
            return value;
        }
        return value instanceof Collection<?> elements
                ? List.copyOf(elements)
                : value.toString().replaceAll("@\\p{XDigit}+", "");
    }

    static Stream<Arguments> queuesWithARule() {
        Queue<Integer> lastInFirstOut = Collections.asLifoQueue(new ArrayDeque<>(NUMBERS));
        return Stream.of(
                numbers(Queue.class, new PriorityQueue<>(NUMBERS)),
                numbers(Queue.class, new PriorityQueue<>()),
                numbers(Queue.class, new ArrayBlockingQueue<>(3, false, NUMBERS)),
                numbers(Queue.class, lastInFirstOut),
                numbers(Deque.class, new LinkedBlockingDeque<>(5)),
                numbers(Queue.class, new PriorityBlockingQueue<>(NUMBERS)),
                numbers(Queue.class, new SynchronousQueue<>()),
                numbers(LinkedBlockingQueue.class, new LinkedBlockingQueue<>(5)),
                numbers(ArrayBlockingQueue.class, new ArrayBlockingQueue<>(5, false, NUMBERS)),
                numbers(PriorityBlockingQueue.class, new PriorityBlockingQueue<>(5, Comparator.reverseOrder())),
                sample(Object.class, new PriorityQueue<>(NUMBERS)));
    }

    @ParameterizedTest
    @MethodSource("queuesWithARule")
    void queueThatLosesItsOrderOrCapacityIsRefused(Type declared, Object queue) {
        Type type = new GenericType(Box.class, declared);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> readBack(type, new Box<>(queue)))
                .withMessageContainingAll("'content'", "constructor or setter");
        assertThatIllegalArgumentException()
                .as("as a snapshot or a cached value")
                .isThrownBy(() -> ExactFormat.of(Codec.json().format(type)).encode(new Box<>(queue)));
    }

    record Line(Queue<Integer> waiting) {
        Line {
            waiting = new ArrayBlockingQueue<>(5, false, waiting);
        }
    }

    @Test
    void queueThatTheConstructorRestoresSurvives() {
        assertThat(readBack(Line.class, new Line(new ArrayDeque<>(NUMBERS))).waiting())
                .isInstanceOf(ArrayBlockingQueue.class)
                .containsExactlyElementsOf(NUMBERS);
    }

    static Stream<Arguments> otherLosses() {
        CRC32 checksum = new CRC32();
        checksum.update(1);
        return Stream.of(
                        checksum,
                        new Semaphore(1),
                        new Random(1),
                        Pattern.compile("a", Pattern.CASE_INSENSITIVE),
                        CompletableFuture.completedFuture(1),
                        new RuntimeException("a", new IOException("b")))
                .map(value -> sample(value.getClass(), value));
    }

    @ParameterizedTest
    @MethodSource("otherLosses")
    void otherClassIsRefused(Type declared, Object value) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> readBack(new GenericType(Box.class, declared), new Box<>(value)))
                .withMessageContainingAll("'content", "a record or a text");
    }

    record Sales(
            @JsonSerialize(using = SumWriter.class) @JsonDeserialize(using = SumReader.class)
            LongAdder total) {}

    record Layout(
            @JsonSerialize(using = TextWriter.class) @JsonDeserialize(using = TextReader.class)
            StringWriter text) {}

    @Test
    void classWithItsOwnSerializerSurvives() {
        Sales sales = new Sales(new LongAdder());
        sales.total().add(5);

        assertThat(readBack(Sales.class, sales).total().sum()).isEqualTo(5);
        assertThat(readBack(Layout.class, new Layout(new StringWriter().append("a")))
                        .text())
                .hasToString("a");
    }

    static final class SumWriter extends ValueSerializer<LongAdder> {
        @Override
        public void serialize(LongAdder value, JsonGenerator generator, SerializationContext context) {
            generator.writeNumber(value.sum());
        }
    }

    static final class SumReader extends ValueDeserializer<LongAdder> {
        @Override
        public LongAdder deserialize(JsonParser parser, DeserializationContext context) {
            LongAdder sum = new LongAdder();
            sum.add(parser.getLongValue());
            return sum;
        }
    }

    static final class TextWriter extends ValueSerializer<StringWriter> {
        @Override
        public void serialize(StringWriter value, JsonGenerator generator, SerializationContext context) {
            generator.writeString(value.toString());
        }
    }

    static final class TextReader extends ValueDeserializer<StringWriter> {
        @Override
        public StringWriter deserialize(JsonParser parser, DeserializationContext context) {
            return new StringWriter().append(parser.getString());
        }
    }

    /** Its constructor creates all objects, and Jackson assigns none. */
    static final class Workshop {
        public String name = "a";
        public final ReentrantLock lock = new ReentrantLock();
        public final LongSummaryStatistics shown = new LongSummaryStatistics();
        final Object monitor = new Object();
        final Random random = new Random();
        final DateTimeFormatter dates = DateTimeFormatter.ofPattern("yyyy");
        final ReadWriteLock guard = new ReentrantReadWriteLock();
        final AtomicIntegerArray hidden = new AtomicIntegerArray(2);
    }

    @Test
    void toolsThatTheConstructorCreatesAreAccepted() {
        Workshop workshop = new Workshop();
        workshop.lock.lock();
        workshop.guard.readLock().lock();
        try {
            assertThat(readBack(Workshop.class, workshop).name).isEqualTo("a");
        } finally {
            workshop.guard.readLock().unlock();
            workshop.lock.unlock();
        }
    }

    @Test
    void dataInAnObjectThatTheConstructorCreatesIsRefused() {
        Map.<String, Consumer<Workshop>>of(
                        "'shown'", each -> each.shown.accept(5), "'hidden'", each -> each.hidden.set(0, 5))
                .forEach((property, change) -> {
                    Workshop workshop = new Workshop();
                    change.accept(workshop);

                    assertThatIllegalArgumentException()
                            .isThrownBy(() -> readBack(Workshop.class, workshop))
                            .withMessageContaining(property);
                });
    }

    private <T> T readBack(Type type, T value) {
        SyncMap<T> map =
                service.map(Topic.ofGeneric("values-" + type.getTypeName().length(), type));
        map.put("key", value);
        return map.get("key").orElseThrow().value();
    }

    private static Arguments numbers(Class<?> declared, Object value) {
        return sample(new GenericType(declared, Integer.class), value);
    }

    private static Arguments entries(Class<?> declared, Object value) {
        return sample(new GenericType(declared, String.class, Integer.class), value);
    }

    private static Arguments sample(Type declared, Object value) {
        return argumentSet(value.getClass().getName() + " as " + declared.getTypeName(), declared, value);
    }

    static final class Inbox {
        public String name = "a";
        private @Nullable Queue<String> pending;

        @JsonIgnore
        public Queue<String> getPending() {
            pending = pending == null ? new ArrayBlockingQueue<>(5) : pending;
            return pending;
        }
    }

    @Test
    void queueThatItsGetterIgnoresIsAccepted() {
        Inbox inbox = new Inbox();
        inbox.getPending().add("b");

        assertThat(readBack(Inbox.class, inbox).getPending()).isEmpty();
    }

    @Test
    void xmlDocumentSurvives() throws Exception {
        Document document = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader("<a b='1'>c</a>")));

        Box<Document> copy = readBack(new GenericType(Box.class, Document.class), new Box<>(document));

        assertThat(copy.content().getDocumentElement().getAttribute("b")).isEqualTo("1");
        assertThat(copy.content().getDocumentElement().getTextContent()).isEqualTo("c");
    }

    abstract static class Credentials {
        @JsonCreator
        Credentials(@JsonProperty("userName") String userName, @JsonProperty("password") char[] password) {}
    }

    record Login(PasswordAuthentication credentials) {}

    @Test
    void classWithAMixInSurvives() {
        PayloadFormat<Login> format = JacksonCodec.using(JsonMapper.builder()
                        .addMixIn(PasswordAuthentication.class, Credentials.class)
                        .build())
                .format(Login.class);

        Login copy = format.decode(format.encode(new Login(new PasswordAuthentication("ada", new char[] {'a'}))));

        assertThat(copy.credentials().getPassword()).containsExactly('a');
    }
}
