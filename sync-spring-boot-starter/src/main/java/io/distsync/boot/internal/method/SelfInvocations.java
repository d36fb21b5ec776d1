package io.distsync.boot.internal.method;

import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.internal.method.OwnCalls.Call;
import java.io.IOException;
import java.io.InputStream;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ReflectionUtils;

/** Refuses the calls of a bean to its own annotated methods. They bypass the proxy, so only the class files show them. */
final class SelfInvocations {

    /*
     * Idea. A call enters the bean through a method that is not private, and has the protection of that method. Each annotated method
     * that it reaches without leaving the bean must have the same name in its annotation.
     */

    private static final Logger log = LoggerFactory.getLogger(SelfInvocations.class);

    private final Class<?> beanType;
    private final Map<String, Annotated> annotated = new HashMap<>();

    /** The code of the class and its supertypes, the most specific first. All code of an inner class counts as its constructor. */
    private final Map<String, Map<String, Body>> bodies = new LinkedHashMap<>();

    private record Annotated(Method method, Annotation annotation) {

        @Nullable
        Object name() {
            return AnnotationUtils.getValue(annotation);
        }
    }

    private record Body(String signature, int access, List<Call> calls) {

        boolean is(int flags) {
            return (access & flags) != 0;
        }
    }

    private SelfInvocations(Class<?> beanType) {
        this.beanType = beanType;
    }

    /** @throws SyncConfigurationException if a method can run without the protection of its annotation */
    static void refuse(Class<?> beanType, Map<Method, ? extends Annotation> methods) {
        SelfInvocations check = new SelfInvocations(beanType);
        methods.forEach((method, annotation) -> check.annotated.put(
                method.getName() + Type.getMethodDescriptor(method), new Annotated(method, annotation)));
        for (Class<?> type : supertypesOf(beanType)) {
            check.bodies.put(Type.getInternalName(type), check.read(Type.getInternalName(type), false));
        }
        for (Body entry : check.entries()) {
            Body target = entry.is(Opcodes.ACC_BRIDGE) && entry.calls().size() == 1
                    ? check.resolve(entry.calls().get(0))
                    : entry;
            if (target != null) { // A bridge in an interface can lead to an abstract method.
                check.follow(entry, target, new HashSet<>());
            }
        }
    }

    /** The default methods of the JDK, such as {@code Consumer.andThen}, would call every implementation. */
    private static List<Class<?>> supertypesOf(Class<?> beanType) {
        List<Class<?>> types = new ArrayList<>();
        for (Class<?> type = beanType; type != null; type = type.getSuperclass()) {
            types.add(type);
        }
        for (int i = 0; i < types.size(); i++) {
            types.addAll(List.of(types.get(i).getInterfaces()));
        }
        return types.stream()
                .distinct()
                .filter(type -> !type.getName().startsWith("java."))
                .toList();
    }

    /** A final method runs on the proxy itself, so its calls are intercepted. Spring can call a private method that has no caller. */
    private Set<Body> entries() {
        Set<Body> entries = new LinkedHashSet<>();
        Set<String> called = new HashSet<>();
        bodies.values().stream()
                .flatMap(type -> type.values().stream())
                .flatMap(body -> body.calls().stream())
                .flatMap(call -> Stream.concat(
                        Stream.of(call), Stream.ofNullable(resolve(call)).flatMap(next -> next.calls().stream())))
                .forEach(call -> called.add(call.signature()));
        bodies.forEach((owner, type) -> type.values().stream()
                .filter(body -> body.is(Opcodes.ACC_PRIVATE)
                        ? !body.is(Opcodes.ACC_SYNTHETIC) && !called.contains(body.signature())
                        : !body.is(Opcodes.ACC_FINAL) && body.equals(resolve(new Call(owner, body.signature(), false))))
                .forEach(entries::add));
        return entries;
    }

    private void follow(Body body, Body entry, Set<Body> visited) {
        Annotated protection = annotated.get(entry.signature());
        for (Call call : body.calls()) {
            Annotated callee = annotated.get(call.signature());
            if (callee != null
                    && isAnnotated(call, callee)
                    && (protection == null || !Objects.equals(protection.name(), callee.name()))) {
                String caller = entry.signature().substring(0, entry.signature().indexOf('('));
                throw InterceptedMethod.of(callee.annotation().annotationType(), callee.method(), beanType)
                        .invalid(
                                "would run without its annotation when "
                                        + (caller.equals("<init>") ? "the constructor" : caller + "()")
                                        + " calls it, because a call within the bean bypasses the proxy.",
                                "Give the caller the same annotation with the same name, call the method through an injected"
                                        + " reference to the bean, or move it to another bean.");
            }
            Body next = resolve(call);
            if (next != null && visited.add(next)) {
                follow(next, entry, visited);
            }
        }
    }

    /** A call through {@code super} can reach a method whose override alone has the annotation. */
    private boolean isAnnotated(Call call, Annotated callee) {
        return !call.isExact()
                || supertypesOf(beanType).stream()
                        .filter(type -> Type.getInternalName(type).equals(call.owner()))
                        .flatMap(type -> Stream.ofNullable(ReflectionUtils.findMethod(
                                type, callee.method().getName(), callee.method().getParameterTypes())))
                        .anyMatch(method -> AnnotationUtils.findAnnotation(
                                        method, callee.annotation().annotationType())
                                != null);
    }

    private @Nullable Body resolve(Call call) {
        Map<String, Body> named = bodies.get(call.owner());
        if (named == null && call.signature().startsWith("<init>")) {
            List<Call> calls = new ArrayList<>();
            read(call.owner(), true).values().forEach(body -> calls.addAll(body.calls()));
            return new Body(call.signature(), Opcodes.ACC_PRIVATE, calls);
        }
        Body declared = named == null ? null : named.get(call.signature());
        if (declared != null && (call.isExact() || declared.is(Opcodes.ACC_PRIVATE))) {
            return declared;
        }
        return bodies.entrySet().stream()
                .dropWhile(type -> call.isExact() && !type.getKey().equals(call.owner()))
                .map(type -> type.getValue().get(call.signature()))
                .filter(body -> body != null && !body.is(Opcodes.ACC_PRIVATE))
                .findFirst()
                .orElse(null);
    }

    /** Returns the instance methods of a class, or none if its file is missing, as in a native image. */
    private Map<String, Body> read(String owner, boolean isInner) {
        Map<String, Body> methods = new LinkedHashMap<>();
        ClassVisitor visitor = new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public @Nullable MethodVisitor visitMethod(
                    int access,
                    String name,
                    String descriptor,
                    @Nullable String generic,
                    String @Nullable [] exceptions) {
                Body body = new Body(name + descriptor, access, new ArrayList<>());
                if (body.is(Opcodes.ACC_STATIC | Opcodes.ACC_ABSTRACT)) {
                    return null;
                }
                methods.put(body.signature(), body);
                return new OwnCalls(body.calls(), isInner);
            }
        };
        try (InputStream file = beanType.getResourceAsStream("/" + owner + ".class")) {
            new ClassReader(file).accept(visitor, ClassReader.SKIP_DEBUG | ClassReader.EXPAND_FRAMES);
        } catch (IOException | RuntimeException e) {
            log.debug("Failed to read the class file of {}", owner, e);
        }
        return methods;
    }
}
