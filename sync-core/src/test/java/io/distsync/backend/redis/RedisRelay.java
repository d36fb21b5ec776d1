package io.distsync.backend.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.distsync.backend.redis.internal.script.Sha1;
import io.distsync.testsupport.redis.RedisServer;
import io.lettuce.core.cluster.SlotHash;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Imitates the proxy of a hosted service in front of real servers, which are its shards. It keeps the order of the
 * replies. Strings hold one byte in each character.
 */
final class RedisRelay implements AutoCloseable {

    enum Restriction {
        SCRIPTS_NEED_A_KEY,
        /** A script may use only the keys that it declares. */
        DECLARED_KEYS,
        /** A script may not hold a key in a variable. */
        LITERAL_KEYS,
        NO_INFO_IN_SCRIPTS,
        NO_TIME_IN_SCRIPTS,
        NO_SERVER_IDS,
        AT_MOST_3999_ARGUMENTS
    }

    /** Precedes each script. It also records an undeclared key, because a script can catch the error. */
    private static final String GUARD = """
            local function guarded(call, fail)
              return function(command, key, ...)
                if command == 'INFO' and %b or command == 'TIME' and %b then
                  return fail({err = 'ERR This Redis command is not allowed from script'})
                elseif not key then
                  return call(command)
                elseif %b and not command:find('PUB') and key:find('{') and not table.concat(KEYS, ' '):find(key, 1, true) then
                  call('SADD', 'undeclared', key)
                  return fail({err = 'ERR script uses an undeclared key'})
                end
                return call(command, key, ...)
              end
            end
            local redis = setmetatable(
              {call = guarded(redis.call, error), pcall = guarded(redis.pcall, function(e) return e end)}, {__index = redis})
            """;

    private static final Pattern KEY_IN_VARIABLE = Pattern.compile("redis\\.p?call\\('\\w+', (?!KEYS)");
    private static final Pattern SUBSCRIPTION = Pattern.compile(">3\r\n\\$\\d+\r\n\\w*subscribe\r\n");

    private final List<RedisServer> shards;
    private final Set<Restriction> restrictions;
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<Socket> clients = new ConcurrentLinkedQueue<>();
    private final Map<String, String> guardedDigests = new ConcurrentHashMap<>();
    private final AtomicInteger infoCalls = new AtomicInteger();

    RedisRelay(List<RedisServer> shards, Set<Restriction> restrictions) throws IOException {
        this.shards = shards;
        this.restrictions = restrictions;
        repeat(
                () -> {
                    Socket client = listener.accept();
                    clients.add(client);
                    Link link = new Link(client);
                    repeat(link::serve, link);
                },
                listener);
    }

    int port() {
        return listener.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket client : clients) {
            client.close();
        }
        threads.shutdownNow();
    }

    /** A pending reply. Replies must be awaited in the order of their commands. */
    private interface Reply {
        String await() throws InterruptedException;
    }

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    /** Repeats the step on another thread until a connection ends, and then closes the resource. */
    private void repeat(Step step, AutoCloseable resource) {
        var unused = threads.submit(() -> {
            try (resource) {
                while (true) {
                    step.run();
                }
            }
        });
    }

    /** The connection of a client, with one connection to each shard. */
    private final class Link implements AutoCloseable {
        private final Socket client;
        private final InputStream requests;
        private final List<Socket> servers = new CopyOnWriteArrayList<>();
        private final List<BlockingQueue<String>> replies = new ArrayList<>();

        Link(Socket client) throws IOException {
            this.client = client;
            client.setTcpNoDelay(true);
            requests = new BufferedInputStream(client.getInputStream());
        }

        void serve() throws IOException, InterruptedException {
            while (servers.size() < shards.size()) {
                connect(shards.get(servers.size()));
            }
            List<Reply> pipeline = new ArrayList<>();
            do {
                List<String> command = new ArrayList<>();
                read(requests, command);
                pipeline.add(execute(command));
            } while (requests.available() > 0);
            StringBuilder frames = new StringBuilder();
            for (Reply reply : pipeline) {
                frames.append(reply.await());
            }
            send(frames.toString());
        }

        private void connect(RedisServer shard) throws IOException {
            Socket server = new Socket(InetAddress.getLoopbackAddress(), shard.port());
            servers.add(server);
            server.setTcpNoDelay(true);
            BlockingQueue<String> received = new LinkedBlockingQueue<>();
            replies.add(received);
            InputStream in = new BufferedInputStream(server.getInputStream());
            repeat(
                    () -> {
                        String frame = read(in, new ArrayList<>());
                        if (frame.startsWith(">")
                                && !SUBSCRIPTION.matcher(frame).lookingAt()) {
                            send(frame);
                        } else {
                            received.add(frame);
                        }
                    },
                    this);
        }

        private Reply execute(List<String> command) throws IOException {
            if (has(Restriction.AT_MOST_3999_ARGUMENTS) && command.size() > 3_999) {
                return error("ERR too many arguments");
            }
            if (has(Restriction.LITERAL_KEYS) && command.stream().anyMatch(KEY_IN_VARIABLE.asPredicate())) {
                return error(
                        "ERR bad lua script for redis cluster, all the keys that the script uses should be passed using the KEYS array");
            }
            return switch (command.get(0)) {
                case "HELLO" -> callAll(command);
                case "SCRIPT" -> {
                    command.subList(2, command.size()).replaceAll(RedisRelay.this::guard);
                    yield callAll(command);
                }
                case "EVAL", "EVALSHA" -> evaluate(command);
                case "SCAN" -> scan(command);
                case "INFO" -> {
                    Reply info = call(infoCalls.incrementAndGet() % shards.size(), command);
                    yield has(Restriction.NO_SERVER_IDS)
                            ? () -> info.await().replaceAll("\n[rm](un_id|aster_replid)", "\n#$1")
                            : info;
                }
                case "SUBSCRIBE" -> {
                    Reply all = () -> "";
                    for (String channel : command.subList(1, command.size())) {
                        Reply earlier = all;
                        Reply next = call(shardOf(channel), List.of("SUBSCRIBE", channel));
                        all = () -> earlier.await() + next.await();
                    }
                    yield all;
                }
                default -> call(command.size() > 1 ? shardOf(command.get(1)) : 0, command);
            };
        }

        private Reply evaluate(List<String> command) throws IOException {
            List<String> keys = command.subList(3, 3 + Integer.parseInt(command.get(2)));
            if (keys.isEmpty() && has(Restriction.SCRIPTS_NEED_A_KEY)) {
                return error("ERR Lua scripts without any input keys are not supported.");
            }
            if (shards.size() > 1
                    && keys.stream().map(SlotHash::getSlot).distinct().count() > 1) {
                return error("CROSSSLOT Keys in request don't hash to the same slot");
            }
            command.set(1, guard(command.get(1)));
            return call(keys.isEmpty() ? 0 : shardOf(keys.get(0)), command);
        }

        /** Scans one shard after another. The last digit of a cursor is the shard. */
        private Reply scan(List<String> command) throws IOException {
            long cursor = Long.parseLong(command.get(1));
            int shard = (int) (cursor % 10);
            command.set(1, Long.toString(cursor / 10));
            Reply step = call(shard, command);
            return () -> {
                String[] reply = step.await().split("\r\n", 4);
                return "*2\r\n"
                        + bulk(reply[2].equals("0") ? Integer.toString((shard + 1) % shards.size()) : reply[2] + shard)
                        + reply[3];
            };
        }

        private Reply callAll(List<String> command) throws IOException {
            List<Reply> all = new ArrayList<>();
            for (int shard = 0; shard < shards.size(); shard++) {
                all.add(call(shard, command));
            }
            return () -> {
                for (Reply other : all.subList(1, all.size())) {
                    other.await();
                }
                return all.get(0).await();
            };
        }

        private Reply call(int shard, List<String> command) throws IOException {
            String frame = command.stream()
                    .map(RedisRelay::bulk)
                    .collect(Collectors.joining("", "*" + command.size() + "\r\n", ""));
            servers.get(shard).getOutputStream().write(frame.getBytes(ISO_8859_1));
            return replies.get(shard)::take;
        }

        private synchronized void send(String frame) throws IOException {
            client.getOutputStream().write(frame.getBytes(ISO_8859_1));
        }

        @Override
        public void close() throws IOException {
            client.close();
            for (Socket server : servers) {
                server.close();
            }
        }
    }

    private boolean has(Restriction restriction) {
        return restrictions.contains(restriction);
    }

    private int shardOf(String key) {
        return SlotHash.getSlot(key) % shards.size();
    }

    /** Translates the text or the digest of a script to that of the guarded script. */
    private String guard(String script) {
        if (!script.contains(" ")) {
            return guardedDigests.getOrDefault(script, script);
        }
        String guarded = GUARD.formatted(
                        has(Restriction.NO_INFO_IN_SCRIPTS),
                        has(Restriction.NO_TIME_IN_SCRIPTS),
                        has(Restriction.DECLARED_KEYS))
                + script;
        guardedDigests.put(digest(script), digest(guarded));
        return guarded;
    }

    private static String digest(String script) {
        return HexFormat.of().formatHex(Sha1.of(script.getBytes(ISO_8859_1)));
    }

    private static Reply error(String message) {
        return () -> "-" + message + "\r\n";
    }

    private static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }

    /** Returns the next frame of RESP3, and adds its strings to the list. */
    private static String read(InputStream in, List<String> strings) throws IOException {
        StringBuilder frame = new StringBuilder();
        for (int next = 0; next != '\n'; frame.append((char) next)) {
            next = in.read();
            if (next < 0) {
                throw new EOFException();
            }
        }
        char type = frame.charAt(0);
        int size = "$=*>~%".indexOf(type) < 0
                ? -1
                : Integer.parseInt(frame.substring(1).trim());
        if (size >= 0 && (type == '$' || type == '=')) {
            String text = new String(in.readNBytes(size + 2), ISO_8859_1);
            strings.add(text.substring(0, size));
            return frame + text;
        }
        for (int left = type == '%' ? 2 * size : size; left > 0; left--) {
            frame.append(read(in, strings));
        }
        return frame.toString();
    }
}
