package io.distsync.testsupport.api;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The public elements of a module, one per line. Types, methods and fields come from the compiled classes. A module can
 * add further elements, such as properties.
 */
public final class PublicApi {

    /*
     * A line names its element in full, so that it can be searched for:
     *
     *   type io.distsync.SyncMap<V> interface
     *   type io.distsync.SyncService is AutoCloseable
     *   method io.distsync.SyncMap.get(String): Optional<V> abstract
     *
     * A type has one line for itself, one for each public supertype, and one for each member. A member that it inherits from
     * another public type of the module is a line of that type only.
     *
     * "abstract" marks a method that implementations by users must have, "final" what they cannot override or extend.
     */

    private static final String ABSTRACT = " abstract";
    private static final String FINAL = " final";

    private final Set<String> elements = new TreeSet<>();
    private final Predicate<Class<?>> isPublished;

    private PublicApi(Predicate<Class<?>> isPublished) {
        this.isPublished = isPublished;
    }

    /**
     * Collects the accessible types and members of a module, except those in a package with the segment {@code internal}.
     *
     * @param member any class of the module
     */
    public static PublicApi ofModule(Class<?> member) {
        return ofModule(member, type -> true);
    }

    /** Collects the API like {@link #ofModule(Class)}, but only of the types that match the predicate. */
    public static PublicApi ofModule(Class<?> member, Predicate<Class<?>> isPublished) {
        PublicApi api = new PublicApi(isPublished.and(type -> isAccessible(type) && !isInternal(type)));
        classesOfModule(member).filter(api.isPublished).forEach(api::addType);
        return api;
    }

    /** Adds an element that is not a Java type or member. */
    public void add(String element) {
        elements.add(element);
    }

    Set<String> elements() {
        return Collections.unmodifiableSet(elements);
    }

    // --- types ------------------------------------------------------------------------------------------------------

    /** All classes of the module to which a class belongs. */
    public static Stream<Class<?>> classesOfModule(Class<?> member) {
        try {
            Path classes = Path.of(
                    member.getProtectionDomain().getCodeSource().getLocation().toURI());
            try (Stream<Path> files = Files.walk(classes)) {
                List<String> names = files.map(file -> classes.relativize(file).toString())
                        .filter(name -> name.endsWith(".class") && !name.endsWith("-info.class"))
                        .map(name -> name.substring(0, name.length() - ".class".length())
                                .replace(classes.getFileSystem().getSeparator(), "."))
                        .toList();
                return names.stream().map(name -> load(name, member.getClassLoader()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Class<?> load(String name, ClassLoader loader) {
        try {
            return Class.forName(name, false, loader);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean isInternal(Class<?> type) {
        return List.of(type.getPackageName().split("\\.")).contains("internal");
    }

    private static boolean isAccessible(Class<?> type) {
        Class<?> enclosing = type.getEnclosingClass();
        return !type.isAnonymousClass()
                && !type.isLocalClass()
                && isForUsers(type.getModifiers())
                && (enclosing == null || isAccessible(enclosing));
    }

    private static boolean isForUsers(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private void addType(Class<?> type) {
        elements.add("type " + name(type) + variables(type.getTypeParameters()) + " " + kind(type));
        List<Class<?>> supertypes = supertypes(type);
        supertypes.stream()
                .filter(supertype -> isPublished.test(supertype) || !isOfModule(supertype, type))
                .filter(supertype -> !isImplied(type, supertype))
                .forEach(supertype -> elements.add("type " + name(type) + " is " + name(supertype)));
        Arrays.stream(type.getDeclaredConstructors()).forEach(constructor -> addConstructor(type, constructor));
        addMembers(type, type);
        supertypes.stream()
                .filter(supertype -> isOfModule(supertype, type) && !isPublished.test(supertype))
                .forEach(supertype -> addMembers(type, supertype));
    }

    private static String kind(Class<?> type) {
        if (type.isAnnotation()) {
            return "annotation";
        }
        if (type.isEnum()) {
            return "enum";
        }
        if (type.isRecord()) {
            return "record";
        }
        if (type.isInterface()) {
            return type.isSealed() ? "sealed interface" : "interface";
        }
        return type.isSealed() ? "sealed class" : isExtensible(type) ? "class" : "class" + FINAL;
    }

    /** Whether users can write a subclass or an implementation. */
    private static boolean isExtensible(Class<?> type) {
        return !type.isSealed()
                && !Modifier.isFinal(type.getModifiers())
                && (type.isInterface()
                        || Arrays.stream(type.getDeclaredConstructors())
                                .anyMatch(constructor -> isForUsers(constructor.getModifiers())));
    }

    /** Whether every type of its kind has the supertype. */
    private static boolean isImplied(Class<?> type, Class<?> supertype) {
        return (type.isEnum() && supertype.isAssignableFrom(Enum.class))
                || supertype == Record.class
                || supertype == Annotation.class;
    }

    private static boolean isOfModule(Class<?> supertype, Class<?> type) {
        return supertype.getProtectionDomain().equals(type.getProtectionDomain());
    }

    /** All superclasses and interfaces except {@link Object}, the nearest first. */
    private static List<Class<?>> supertypes(Class<?> type) {
        Set<Class<?>> found = new LinkedHashSet<>();
        Class<?> superclass = type.getSuperclass();
        if (superclass != null && superclass != Object.class) {
            found.add(superclass);
            found.addAll(supertypes(superclass));
        }
        for (Class<?> implemented : type.getInterfaces()) {
            found.add(implemented);
            found.addAll(supertypes(implemented));
        }
        return new ArrayList<>(found);
    }

    // --- members ----------------------------------------------------------------------------------------------------

    private void addConstructor(Class<?> type, Constructor<?> constructor) {
        if (isForUsers(type, constructor)) {
            elements.add("constructor " + name(type) + signature(constructor));
        }
    }

    /** Adds the members that the type declares or inherits from the given supertype. */
    private void addMembers(Class<?> type, Class<?> declaring) {
        for (Field field : declaring.getDeclaredFields()) {
            if (isForUsers(type, field)) {
                elements.add("field " + name(type) + "." + field.getName() + ": " + text(field.getGenericType())
                        + (Modifier.isStatic(field.getModifiers()) ? " static" : ""));
            }
        }
        for (Method method : declaring.getDeclaredMethods()) {
            if (isForUsers(type, method) && !isImplied(method)) {
                elements.add("method " + name(type) + "." + method.getName() + signature(method) + ": "
                        + text(returnType(type, method)) + thrown(method) + marks(type, method));
            }
        }
    }

    /** Replaces a type variable of the superclass with its argument. */
    private static Type returnType(Class<?> type, Method method) {
        Type result = method.getGenericReturnType();
        if (type.getGenericSuperclass() instanceof ParameterizedType parent) {
            int index = List.<Type>of(type.getSuperclass().getTypeParameters()).indexOf(result);
            return index < 0 ? result : parent.getActualTypeArguments()[index];
        }
        return result;
    }

    private static boolean isForUsers(Class<?> type, Member member) {
        return !member.isSynthetic()
                && (Modifier.isPublic(member.getModifiers())
                        || (Modifier.isProtected(member.getModifiers()) && isExtensible(type)));
    }

    /** Whether every type or every enum has the method. */
    private static boolean isImplied(Method method) {
        if (method.getDeclaringClass().isEnum()
                && Modifier.isStatic(method.getModifiers())
                && List.of("values", "valueOf").contains(method.getName())) {
            return true;
        }
        return Arrays.stream(Object.class.getDeclaredMethods())
                .anyMatch(common -> common.getName().equals(method.getName())
                        && Arrays.equals(common.getParameterTypes(), method.getParameterTypes()));
    }

    private static String marks(Class<?> type, Method method) {
        int modifiers = method.getModifiers();
        if (Modifier.isStatic(modifiers)) {
            return " static";
        }
        if (!isExtensible(type)) {
            return "";
        }
        return Modifier.isAbstract(modifiers) && method.getDefaultValue() == null
                ? ABSTRACT
                : Modifier.isFinal(modifiers) ? FINAL : "";
    }

    private static String signature(Executable executable) {
        return variables(executable.getTypeParameters())
                + Arrays.stream(executable.getGenericParameterTypes())
                        .map(PublicApi::text)
                        .collect(Collectors.joining(", ", "(", ")"));
    }

    private static String thrown(Method method) {
        String checked = Arrays.stream(method.getExceptionTypes())
                .filter(type -> !RuntimeException.class.isAssignableFrom(type) && !Error.class.isAssignableFrom(type))
                .map(PublicApi::name)
                .collect(Collectors.joining(", "));
        return checked.isEmpty() ? "" : " throws " + checked;
    }

    private static String variables(TypeVariable<?>[] variables) {
        return variables.length == 0
                ? ""
                : Arrays.stream(variables)
                        .map(variable -> variable.getName() + bounds(variable))
                        .collect(Collectors.joining(", ", "<", ">"));
    }

    private static String bounds(TypeVariable<?> variable) {
        String bounds = Arrays.stream(variable.getBounds())
                .filter(bound -> bound != Object.class)
                .map(PublicApi::text)
                .collect(Collectors.joining(" & "));
        return bounds.isEmpty() ? "" : " extends " + bounds;
    }

    private static String name(Class<?> type) {
        return text(type).replace('$', '.');
    }

    /** Omits the packages of JDK types. */
    private static String text(Type type) {
        return type.getTypeName()
                .replaceAll("\\bjava\\.(\\w+\\.)+(?=[A-Z])", "")
                .replace('$', '.');
    }
}
