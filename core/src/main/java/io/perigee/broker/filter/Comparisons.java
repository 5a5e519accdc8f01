package io.perigee.broker.filter;

import org.apache.activemq.artemis.selector.filter.ArithmeticExpression;
import org.apache.activemq.artemis.selector.filter.BooleanExpression;
import org.apache.activemq.artemis.selector.filter.ComparisonExpression;
import org.apache.activemq.artemis.selector.filter.ConstantExpression;
import org.apache.activemq.artemis.selector.filter.Expression;
import org.apache.activemq.artemis.selector.filter.FilterException;
import org.apache.activemq.artemis.selector.filter.Filterable;
import org.apache.activemq.artemis.selector.filter.LogicExpression;
import org.apache.activemq.artemis.selector.filter.UnaryExpression;

/**
 * Corrects a comparison of the library where it differs from SQL. Its = is true for two unknown values, and false if
 * only the right one is unknown. It computes with constants in 32 bits, and takes remainders of doubles.
 */
final class Comparisons
{
    static final String CONDITION_AS_VALUE = "a condition in the place of a value";

    private static final Expression ZERO = new ConstantExpression(0L);

    private Comparisons()
    {
    }

    /**
     * @param comparison with no OR, and no AND but that of BETWEEN. It is changed.
     * @throws IllegalArgumentException if a condition stands in the place of a value.
     */
    static BooleanExpression correct(final BooleanExpression comparison)
    {
        if (comparison instanceof LogicExpression range)
        {
            // Neither bound of BETWEEN is an equality, so both are corrected in place.
            correct(range.getLeft());
            correct(range.getRight());
        }
        else if (comparison instanceof UnaryExpression unary)
        {
            unary.setRight("NOT".equals(unary.getExpressionSymbol()) ?
                correct((BooleanExpression)unary.getRight()) : value(unary.getRight()));
        }
        else if (comparison instanceof ComparisonExpression binary)
        {
            binary.setLeft(value(binary.getLeft()));
            binary.setRight(value(binary.getRight()));
            // IS NULL is an equality with a constant.
            if ("=".equals(binary.getExpressionSymbol()) && !(binary.getRight() instanceof ConstantExpression))
            {
                return new Equality(binary);
            }
        }
        return comparison;
    }

    private static Expression value(final Expression value)
    {
        if (value instanceof ConstantExpression constant)
        {
            return constant.getValue() instanceof Integer whole ? new ConstantExpression(whole.longValue()) : value;
        }
        if (value instanceof BooleanExpression)
        {
            // BETWEEN evaluates its value twice, so nested ones would take exponential time.
            throw new IllegalArgumentException(CONDITION_AS_VALUE);
        }
        if (value instanceof ArithmeticExpression binary)
        {
            return new Arithmetic(
                binary.getExpressionSymbol().charAt(0), value(binary.getLeft()), value(binary.getRight()));
        }
        return value instanceof UnaryExpression minus ? new Arithmetic('-', ZERO, value(minus.getRight())) : value;
    }

    private record Equality(ComparisonExpression equality) implements BooleanExpression
    {
        @Override
        public Object evaluate(final Filterable message) throws FilterException
        {
            return null == equality.getRight().evaluate(message) ? null : equality.evaluate(message);
        }

        @Override
        public boolean matches(final Filterable message) throws FilterException
        {
            return Boolean.TRUE.equals(evaluate(message));
        }
    }

    private record Arithmetic(char operator, Expression left, Expression right) implements Expression
    {
        @Override
        public Object evaluate(final Filterable message) throws FilterException
        {
            // The result is unknown if a value is no number, or after a division by zero.
            if (!(left.evaluate(message) instanceof Number first && right.evaluate(message) instanceof Number second))
            {
                return null;
            }

            final double result = ofDoubles(first.doubleValue(), second.doubleValue());
            if ('/' != operator && first instanceof Long && second instanceof Long && Math.abs(result) < Long.MAX_VALUE)
            {
                return ofWhole(first.longValue(), second.longValue());
            }
            // The sum turns -0.0 into 0.0.
            return Double.isFinite(result) ? Double.valueOf(result + 0.0) : null;
        }

        private double ofDoubles(final double first, final double second)
        {
            return switch (operator)
            {
                case '+' -> first + second;
                case '-' -> first - second;
                case '*' -> first * second;
                case '/' -> first / second;
                default -> first % second;
            };
        }

        private long ofWhole(final long first, final long second)
        {
            return switch (operator)
            {
                case '+' -> first + second;
                case '-' -> first - second;
                case '*' -> first * second;
                default -> first % second;
            };
        }
    }
}
