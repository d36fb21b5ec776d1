package io.distsync.docs;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.Trees;
import io.distsync.testsupport.docs.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Requires Javadoc on the public and protected methods and constructors of the types in {@code api/*.txt}. Overriding
 * methods, record accessors and compact constructors are exempt.
 */
class JavadocTest {

    @Test
    void eachPublicMethodHasJavadoc() throws IOException {
        Set<String> types = Repository.files("api", ".txt").stream()
                .flatMap(file -> Repository.read(file).lines())
                .filter(line -> line.startsWith("type "))
                .map(line -> line.split("[ <]", 3)[1])
                .collect(toSet());
        List<Path> sources = Repository.publishedSources().stream()
                .filter(file -> types.contains(typeName(file)))
                .toList();

        assertThat(sources).isNotEmpty();
        assertThat(String.join("\n", undocumented(sources, types)))
                .as("methods without Javadoc")
                .isEmpty();
    }

    @Test
    void reportsOnlyMethodsThatNeedJavadoc(@TempDir Path directory) throws IOException {
        Path source = Files.writeString(directory.resolve("Shape.java"), """
                package p;
                public class Shape {
                    public Shape() {}
                    protected void draw() {}
                    /** */ public void blank() {}
                    /** Documented. */ public void documented() {}
                    void hidden() {}
                    @Override public String toString() { return ""; }
                    public interface Listener { void moved(); private void hidden() {} }
                    public @interface Label { String value(); }
                    public record Point(int x) {
                        public Point {}
                        public Point(long x) { this(0); }
                        public int x() { return x; }
                        public int x(int scale) { return x; }
                    }
                    public class Internal { public void run() {} }
                }
                """);

        assertThat(undocumented(
                        List.of(source), Set.of("p.Shape", "p.Shape.Listener", "p.Shape.Label", "p.Shape.Point")))
                .containsExactly(
                        "p.Shape.<init>(Shape.java:3)",
                        "p.Shape.draw(Shape.java:4)",
                        "p.Shape.blank(Shape.java:5)",
                        "p.Shape.Listener.moved(Shape.java:9)",
                        "p.Shape.Label.value(Shape.java:10)",
                        "p.Shape.Point.<init>(Shape.java:13)",
                        "p.Shape.Point.x(Shape.java:15)");
    }

    private static String typeName(Path source) {
        return source.toString().replaceAll("[/\\\\]", ".").replaceAll(".*\\.src\\.main\\.java\\.|\\.java$", "");
    }

    private static List<String> undocumented(List<Path> sources, Set<String> types) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            List<String> found = new ArrayList<>();
            for (CompilationUnitTree unit : task.parse()) {
                String text = unit.getSourceFile().getCharContent(true).toString();
                new Source(Trees.instance(task), unit, text, types)
                        .search(unit.getPackageName().toString(), unit.getTypeDecls(), found);
            }
            return found;
        }
    }

    /** One parsed file. */
    private record Source(Trees trees, CompilationUnitTree unit, String text, Set<String> types) {

        void search(String outer, List<? extends Tree> declarations, List<String> found) {
            for (Tree declaration : declarations) {
                if (declaration instanceof ClassTree type && types.contains(outer + "." + type.getSimpleName())) {
                    String name = outer + "." + type.getSimpleName();
                    for (Tree member : type.getMembers()) {
                        if (member instanceof MethodTree method && needsJavadoc(type, method) && !hasJavadoc(method)) {
                            found.add(name + "." + method.getName() + "(" + location(method) + ")");
                        }
                    }
                    search(name, type.getMembers(), found);
                }
            }
        }

        private boolean needsJavadoc(ClassTree type, MethodTree method) {
            return isVisible(type, method)
                    && !overrides(method)
                    && !(type.getKind() == Tree.Kind.RECORD && (isAccessor(type, method) || isCompact(method)));
        }

        private static boolean isVisible(ClassTree type, MethodTree method) {
            Set<Modifier> modifiers = method.getModifiers().getFlags();
            return (type.getKind() == Tree.Kind.INTERFACE || type.getKind() == Tree.Kind.ANNOTATION_TYPE)
                    ? !modifiers.contains(Modifier.PRIVATE)
                    : modifiers.contains(Modifier.PUBLIC) || modifiers.contains(Modifier.PROTECTED);
        }

        private static boolean overrides(MethodTree method) {
            return method.getModifiers().getAnnotations().stream()
                    .anyMatch(annotation ->
                            annotation.getAnnotationType().toString().equals("Override"));
        }

        private static boolean isAccessor(ClassTree type, MethodTree method) {
            return method.getParameters().isEmpty()
                    && type.getMembers().stream()
                            .anyMatch(member -> member instanceof VariableTree field
                                    && !field.getModifiers().getFlags().contains(Modifier.STATIC)
                                    && field.getName().equals(method.getName()));
        }

        /** The tree of a compact constructor has parameters, so only the text shows that it has no parentheses. */
        private boolean isCompact(MethodTree method) {
            return method.getReturnType() == null
                    && !text.substring(0, start(method.getBody()))
                            .stripTrailing()
                            .endsWith(")");
        }

        private boolean hasJavadoc(MethodTree method) {
            String comment = trees.getDocComment(new TreePath(new TreePath(unit), method));
            return comment != null && !comment.isBlank();
        }

        /** Returns the position in the form of a stack trace, which an IDE turns into a link. */
        private String location(MethodTree method) {
            return Path.of(unit.getSourceFile().getName()).getFileName() + ":"
                    + unit.getLineMap().getLineNumber(start(method));
        }

        private int start(Tree tree) {
            return (int) trees.getSourcePositions().getStartPosition(unit, tree);
        }
    }
}
