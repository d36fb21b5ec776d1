package io.distsync.release;

import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * A serialized call of a {@link Node} method, sent to another process.
 *
 * @param id correlates the response with the command
 * @param arguments the arguments, each as JSON
 */
record Command(long id, String method, List<String> arguments) {

    /** Writes ASCII, because the standard streams of a process may use any encoding. */
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    static Command of(long id, Method method, Object @Nullable [] arguments) {
        return new Command(
                id,
                method.getName(),
                arguments == null
                        ? List.of()
                        : Arrays.stream(arguments).map(Command::write).toList());
    }

    static Command parse(String json) {
        return JSON.readValue(json, Command.class);
    }

    static String write(@Nullable Object value) {
        return JSON.writeValueAsString(value);
    }

    static Object read(String json, Type type) {
        return JSON.readValue(json, JSON.constructType(type));
    }

    /** Invokes the method on the part of the node that implements it. */
    Object invokeOn(List<Object> parts) throws ReflectiveOperationException {
        Method called = Arrays.stream(Node.class.getMethods())
                .filter(candidate -> candidate.getName().equals(method))
                .findAny()
                .orElseThrow(() -> new NoSuchMethodException(method));
        Object part = parts.stream()
                .filter(called.getDeclaringClass()::isInstance)
                .findAny()
                .orElseThrow(() -> new NoSuchMethodException(method));
        Type[] types = called.getGenericParameterTypes();
        Object[] values = new Object[types.length];
        for (int i = 0; i < types.length; i++) {
            values[i] = read(arguments.get(i), types[i]);
        }
        return called.invoke(part, values);
    }
}
