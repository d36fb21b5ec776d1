package io.distsync.codec;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;

/** The source of a random class in one of the shapes that applications and Lombok give their values. */
record GeneratedClass(String name, Shape shape, List<Member> members) {

    enum Shape {
        RECORD,
        /** Lombok's {@code @Data}. */
        SETTERS,
        /** Lombok's {@code @Data @NoArgsConstructor @AllArgsConstructor}. */
        BOTH_CONSTRUCTORS,
        /** Lombok's {@code @Value}. */
        FINAL_FIELDS,
        /** Lombok's {@code @Value @Builder @Jacksonized}. */
        BUILDER,
        /** Lombok's {@code @Getter}. */
        GETTERS,
        PUBLIC_FIELDS;

        boolean hasFinalFields() {
            return this == RECORD || this == FINAL_FIELDS || this == BUILDER;
        }

        boolean isReadByConstructor() {
            return this == RECORD || this == FINAL_FIELDS || this == BOTH_CONSTRUCTORS;
        }
    }

    /** A kind of field, with the expressions for its default and for its other values. */
    enum Kind {
        NUMBER("int", "count", "7", "0", "-3"),
        SEATS("Integer", "seats", "null", "4", "12"),
        TEXT("String", "title", "\"none\"", "null", "\"ada\""),
        BOOLEAN("boolean", "active", "true", "false", "true"),
        FLAG("boolean", "isOpen", "true", "false", "true"),
        BOXED_FLAG("Boolean", "isDone", "true", "null", "false"),
        SHORT_PREFIX("long", "xCoord", "1L", "0L", "9L"),
        LIST("List<String>", "tags", "new ArrayList<>(List.of(\"new\"))", "null", "List.of(\"a\", \"b\")"),
        FINAL_LIST("List<String>", "names", "new ArrayList<>()", "new ArrayList<>()", "List.of(\"a\")"),
        QUEUE(
                "Queue<Integer>",
                "jobs",
                "null",
                "new ArrayDeque<>(List.of(2, 1))",
                "new PriorityQueue<>(List.of(2, 1))"),
        TIME("java.time.Instant", "since", "java.time.Instant.EPOCH", "null", "java.time.Instant.MAX");

        final String type;
        final String field;

        @SuppressWarnings("ImmutableEnumChecker") // It comes from List.of.
        final List<String> values;

        Kind(String type, String field, String... values) {
            this.type = type;
            this.field = field;
            this.values = List.of(values);
        }
    }

    /** @param value the expression for the field's value in the written object */
    record Member(Kind kind, String value) {

        String field() {
            return kind.field;
        }

        String initial() {
            return kind.values.get(0);
        }

        String declaration() {
            return kind.type + " " + kind.field;
        }

        String accessor(String prefix) {
            String property = kind == Kind.FLAG ? kind.field.substring(2) : kind.field;
            return prefix + property.substring(0, 1).toUpperCase(Locale.ROOT) + property.substring(1);
        }
    }

    static GeneratedClass random(String name, Shape shape, Random random) {
        List<Kind> kinds = new ArrayList<>(List.of(Kind.values()));
        Collections.shuffle(kinds, random);
        return new GeneratedClass(
                name,
                shape,
                kinds.subList(0, random.nextInt(3, 7)).stream()
                        .map(kind -> new Member(kind, kind.values.get(random.nextInt(1, 3))))
                        .toList());
    }

    /** Returns the class as it was before its last field was added. */
    GeneratedClass earlier() {
        return new GeneratedClass(name + "Before", shape, members.subList(0, members.size() - 1));
    }

    Member last() {
        return members.get(members.size() - 1);
    }

    /** Returns whether JSON would lose a part of the written object. */
    boolean isLossy() {
        return members.stream()
                .anyMatch(member -> member.value().contains("PriorityQueue")
                        || (isConstant(member) && !member.value().equals(member.initial()))
                        || (isUnread(member) && !member.value().equals(member.initial())));
    }

    private boolean isConstant(Member member) {
        return member.kind() == Kind.FINAL_LIST && !shape.hasFinalFields();
    }

    private boolean isUnread(Member member) {
        return member.kind() == Kind.FLAG && shape == Shape.GETTERS;
    }

    /** Returns a class whose static methods {@code initial()} and {@code written()} create its objects. */
    String source() {
        String parameters = parameters().map(Member::declaration).collect(joining(", "));
        String common = factory("initial", Member::initial)
                + factory("written", Member::value)
                + (members.stream().anyMatch(member -> member.kind() == Kind.SEATS)
                        ? "public int getFree() { return seats - 1; }\n"
                        : "");
        if (shape == Shape.RECORD) {
            return "record %s(%s) { %s }\n".formatted(name, parameters, common);
        }
        String assignments = parameters()
                .map(member -> "this.%1$s = %1$s;".formatted(member.field()))
                .collect(joining());
        return (shape == Shape.BUILDER ? "@JsonDeserialize(builder = " + name + ".Builder.class) " : "")
                + "class " + name + " {\n"
                + members.stream().map(this::field).collect(joining())
                + (shape.hasFinalFields() ? "" : "public " + name + "() {}\n")
                + "%s %s(%s) { %s }\n"
                        .formatted(shape.isReadByConstructor() ? "public" : "private", name, parameters, assignments)
                + (shape == Shape.BUILDER ? builder() : "")
                + common + "}\n";
    }

    private Stream<Member> parameters() {
        return members.stream().filter(member -> !isConstant(member));
    }

    private String field(Member member) {
        boolean isFinal = shape.hasFinalFields() || isConstant(member);
        String field = (shape == Shape.PUBLIC_FIELDS ? "public " : "private ") + (isFinal ? "final " : "")
                + member.declaration() + (shape.hasFinalFields() ? "" : " = " + member.initial()) + ";\n";
        String getter = "public %s %s() { return %s; }\n"
                .formatted(
                        member.kind().type,
                        member.accessor(member.kind().type.equals("boolean") ? "is" : "get"),
                        member.field());
        String setter = "public void %s(%s) { this.%3$s = %3$s; }\n"
                .formatted(member.accessor("set"), member.declaration(), member.field());
        return shape == Shape.PUBLIC_FIELDS
                ? field
                : field + getter + (isFinal || shape == Shape.GETTERS ? "" : setter);
    }

    private String builder() {
        return "@JsonPOJOBuilder(withPrefix = \"\") public static class Builder {\n"
                + parameters()
                        .map(member ->
                                "private %1$s = %3$s; public Builder %2$s(%1$s) { this.%2$s = %2$s; return this; }\n"
                                        .formatted(member.declaration(), member.field(), member.initial()))
                        .collect(joining())
                + "public %1$s build() { return new %1$s(%2$s); } }\n"
                        .formatted(name, parameters().map(Member::field).collect(joining(", ")));
    }

    private String factory(String method, Function<Member, String> value) {
        String fillings = members.stream()
                .filter(this::isConstant)
                .map(member -> "result.%s.addAll(%s);".formatted(member.field(), value.apply(member)))
                .collect(joining());
        return "static %1$s %2$s() { %1$s result = new %1$s(%3$s); %4$s return result; }\n"
                .formatted(name, method, parameters().map(value).collect(joining(", ")), fillings);
    }
}
