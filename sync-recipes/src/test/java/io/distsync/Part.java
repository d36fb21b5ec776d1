package io.distsync;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.lang.ArchRule;
import java.util.List;
import java.util.stream.Stream;

/**
 * Builds the rule for the package {@code OWNER.internal.NAME}. Only its owner and the owner's other parts may use it. It
 * may use {@code OWNER.internal}, which all parts share, but nothing else of its owner that the rule does not name.
 */
record Part(String owner, String name) {

    ArchRule mayUse(List<String> otherParts, Class<?>... apiTypes) {
        String shared = owner + ".internal";
        String self = shared + "." + name;
        String[] allowed = Stream.concat(
                        Stream.of(shared, self), otherParts.stream().map(part -> shared + "." + part))
                .toArray(String[]::new);
        return classes()
                .that()
                .resideInAPackage(self)
                .should()
                .onlyDependOnClassesThat(resideOutsideOfPackage(owner + "..")
                        .or(resideInAnyPackage(allowed))
                        .or(belongToAnyOf(apiTypes)))
                .andShould()
                .onlyHaveDependentClassesThat(resideInAPackage(owner + ".."))
                .because("a reader must understand a part without its callers, and only its owner may rely on it");
    }
}
