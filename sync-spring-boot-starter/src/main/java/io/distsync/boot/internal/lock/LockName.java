package io.distsync.boot.internal.lock;

import io.distsync.boot.internal.method.AnnotatedName;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.expression.EvaluationContext;
import org.springframework.expression.Expression;
import org.springframework.expression.ParseException;
import org.springframework.expression.ParserContext;
import org.springframework.expression.common.CompositeStringExpression;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.InlineMap;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;

/** A lock name template with SpEL expressions over the arguments of a method. */
final class LockName {

    static final ParameterNameDiscoverer PARAMETER_NAMES = new DefaultParameterNameDiscoverer();

    /** A variable as {@code @Cacheable} or a request mapping names it. */
    private static final Pattern PLAIN_VARIABLE = Pattern.compile("\\{#?(\\w+)([\\w.]*)}|#(\\w+)([\\w.]*)");

    /** The properties of {@link LockedCall}. */
    private static final Set<String> ROOT_PROPERTIES = Set.of("method", "args", "target", "targetClass");

    private final String template;
    private final List<Expression> parts;

    private LockName(String template, List<Expression> parts) {
        this.template = template;
        this.parts = parts;
    }

    /**
     * Parses a template.
     *
     * @throws IllegalArgumentException if the template is malformed or refers to an unknown variable
     */
    static LockName parse(String template, Method method) {
        Expression expression;
        try {
            expression = new SpelExpressionParser()
                    .parseExpression(AnnotatedName.require(template), ParserContext.TEMPLATE_EXPRESSION);
        } catch (ParseException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        List<Expression> parts = expression instanceof CompositeStringExpression composite
                ? List.of(composite.getExpressions())
                : List.of(expression);
        Set<String> variables = variablesOf(method);
        for (Expression part : parts) {
            if (part instanceof SpelExpression spel) {
                checkVariables(spel.getAST(), variables, method);
                checkMissingHash(spel.getAST(), variables);
            }
        }
        checkLiterals(template, parts, variables);
        return new LockName(template, parts);
    }

    /** Rejects a variable outside an expression. */
    private static void checkLiterals(String template, List<Expression> parts, Set<String> variables) {
        StringBuilder meant = new StringBuilder();
        boolean hasVariable = false;
        for (Expression part : parts) {
            String text = part.getExpressionString();
            if (part instanceof SpelExpression) {
                meant.append("#{").append(text).append('}');
            } else {
                String corrected = PLAIN_VARIABLE
                        .matcher(text)
                        .replaceAll(found -> variables.contains(found.group(found.group(1) != null ? 1 : 3))
                                ? "#{#$1$2$3$4}"
                                : "$0");
                hasVariable |= !corrected.equals(text);
                meant.append(corrected);
            }
        }
        if (hasVariable) {
            boolean isExpression = parts.size() == 1 && template.matches(".*['+(\\[].*");
            throw new IllegalArgumentException("its variable is plain text, so all values share one lock. Write \""
                    + (isExpression ? "#{" + template + "}" : meant) + "\"");
        }
    }

    /** Rejects a parameter that is written as a property of the root object. */
    private static void checkMissingHash(SpelNode node, Set<String> variables) {
        if (node instanceof PropertyOrFieldReference property
                && variables.contains(property.getName())
                && !ROOT_PROPERTIES.contains(property.getName())) {
            throw new IllegalArgumentException(
                    "the parameter lacks its prefix. Write #" + property.getName() + " inside the braces");
        }
        int onRoot = node instanceof CompoundExpression ? 1 : node.getChildCount();
        int step = node instanceof InlineMap ? 2 : 1; // Its keys are no properties.
        for (int i = step - 1; i < onRoot; i += step) {
            checkMissingHash(node.getChild(i), variables);
        }
    }

    private static Set<String> variablesOf(Method method) {
        Set<String> variables = new HashSet<>(Set.of("root", "this"));
        for (int i = 0; i < method.getParameterCount(); i++) {
            variables.add("p" + i);
            variables.add("a" + i);
        }
        String[] names = PARAMETER_NAMES.getParameterNames(method);
        if (names != null) {
            variables.addAll(List.of(names));
        }
        return variables;
    }

    /** Rejects unknown variables. They would evaluate to {@code null}, so all calls could share one lock. */
    private static void checkVariables(SpelNode node, Set<String> variables, Method method) {
        if (node instanceof VariableReference
                && !variables.contains(node.toStringAST().substring(1))) {
            throw new IllegalArgumentException(
                    "variable " + node.toStringAST() + " is not a parameter of " + method.getName());
        }
        for (int i = 0; i < node.getChildCount(); i++) {
            checkVariables(node.getChild(i), variables, method);
        }
    }

    /**
     * Returns the lock name for a call.
     *
     * @throws IllegalArgumentException if an expression evaluates to {@code null}, or to an object without its own text
     */
    String evaluate(EvaluationContext call) {
        StringBuilder name = new StringBuilder();
        for (Expression part : parts) {
            Object value = part.getValue(call);
            if (value == null) {
                throw new IllegalArgumentException("the lock name '" + template + "' uses '"
                        + part.getExpressionString() + "', which is null; the method was not called");
            }
            name.append(NamePart.textOf(value));
        }
        return name.toString();
    }
}
