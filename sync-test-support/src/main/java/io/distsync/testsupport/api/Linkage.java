package io.distsync.testsupport.api;

import io.distsync.testsupport.docs.Repository;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodType;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Resolves the references of a compiled class on the class path of the test. The JVM resolves a reference only when the code
 * runs, so other tests find few of the references that an older library cannot satisfy.
 */
public final class Linkage {

    private static final Pattern TYPE_IN_DESCRIPTOR = Pattern.compile("L([a-z]\\w*(?:/[\\w$]+)+)[;<]");

    // The constant pool. An entry has a text, or up to two indexes of other entries (JVMS 4.4).
    private final String[] texts;
    private final int[] first;
    private final int[] second;
    private final List<Integer> classes = new ArrayList<>();
    private final List<Integer> members = new ArrayList<>();
    private final String className;

    private Linkage(DataInputStream in) throws IOException {
        in.skipNBytes(8);
        texts = new String[in.readUnsignedShort()];
        first = new int[texts.length];
        second = new int[texts.length];
        for (int i = 1; i < texts.length; i++) {
            int tag = in.readUnsignedByte();
            switch (tag) {
                case 1 -> texts[i] = in.readUTF();
                case 5, 6 -> {
                    in.skipNBytes(8);
                    i++; // A long or a double takes two entries.
                }
                case 7, 8, 16 -> first[i] = in.readUnsignedShort();
                case 15 -> in.skipNBytes(3);
                default -> {
                    first[i] = in.readUnsignedShort();
                    second[i] = in.readUnsignedShort();
                }
            }
            if (tag == 7) {
                classes.add(i);
            } else if (tag >= 9 && tag <= 11) {
                members.add(i);
            }
        }
        in.skipNBytes(2);
        className = texts[first[in.readUnsignedShort()]];
    }

    /** Returns the missing types, members and implementations of a module, each after the name of the class that needs it. */
    public static Set<String> problemsOf(String module) {
        Set<String> problems = new TreeSet<>();
        Path classes = Repository.root().resolve(module + "/target/classes");
        for (Path file : Repository.files(module + "/target/classes", ".class")) {
            // The class path may have the module's jar, whose classes refer to a relocated library.
            String name = classes.relativize(file).toString().replace(File.separatorChar, '/');
            Linkage linkage = read(() -> Linkage.class.getResourceAsStream("/" + name));
            linkage.problems().forEach(problem -> problems.add(linkage.className + ": " + problem));
        }
        return problems;
    }

    private static Linkage read(Callable<InputStream> classFile) {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(classFile.call()))) {
            return new Linkage(in);
        } catch (Exception e) {
            throw new IllegalStateException("cannot read a class file", e);
        }
    }

    private List<String> problems() {
        try {
            classes.forEach(index -> load(texts[first[index]]));
            Stream.of(texts)
                    .filter(text -> text != null)
                    .flatMap(text -> TYPE_IN_DESCRIPTOR.matcher(text).results())
                    .forEach(type -> load(type.group(1)));
            return Stream.concat(members.stream().flatMap(this::unlessResolved), unimplemented(load(className)))
                    .toList();
        } catch (LinkageError | TypeNotPresentException e) {
            return List.of(e.toString());
        }
    }

    private Stream<String> unlessResolved(int member) {
        String owner = texts[first[first[member]]];
        String name = texts[first[second[member]]];
        String descriptor = texts[second[second[member]]];
        boolean isResolved = owner.startsWith("java/")
                || (load(owner).isInterface() && declares(Object.class, name, descriptor))
                || has(load(owner), name, descriptor);
        return isResolved ? Stream.empty() : Stream.of(owner + "." + name + " " + descriptor);
    }

    private static boolean has(Class<?> type, String name, String descriptor) {
        Stream<Class<?>> parents =
                Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
        try {
            return declares(type, name, descriptor)
                    || (!name.equals("<init>") && parents.anyMatch(parent -> has(parent, name, descriptor)));
        } catch (NoClassDefFoundError e) {
            // Another member of the type needs an optional library, so only the class file is readable.
            String file = "/" + type.getName().replace('.', '/') + ".class";
            List<String> texts = Arrays.asList(read(() -> type.getResourceAsStream(file)).texts);
            return texts.contains(name) && texts.contains(descriptor);
        }
    }

    private static boolean declares(Class<?> type, String name, String descriptor) {
        Stream<? extends Member> found;
        if (name.equals("<init>")) {
            found = Stream.of(type.getDeclaredConstructors())
                    .filter(each -> descriptor.equals(descriptor(void.class, each.getParameterTypes())));
        } else if (descriptor.startsWith("(")) {
            found = Stream.of(type.getDeclaredMethods())
                    .filter(each -> name.equals(each.getName())
                            && descriptor.equals(descriptor(each.getReturnType(), each.getParameterTypes())));
        } else {
            found = Stream.of(type.getDeclaredFields())
                    .filter(each -> name.equals(each.getName())
                            && descriptor.equals(each.getType().descriptorString()));
        }
        return found.anyMatch(each -> type.getName().startsWith("io.distsync.")
                || (each.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0);
    }

    private static Stream<String> unimplemented(Class<?> type) {
        return Stream.of(type.getMethods())
                .filter(method -> Modifier.isAbstract(method.getModifiers() & ~type.getModifiers()))
                .map(method -> "does not implement " + method);
    }

    private static String descriptor(Class<?> result, Class<?>[] parameters) {
        return MethodType.methodType(result, parameters).descriptorString();
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name.replace('/', '.'), false, Linkage.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new TypeNotPresentException(name, e);
        }
    }
}
