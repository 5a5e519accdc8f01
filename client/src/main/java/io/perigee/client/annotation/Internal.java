package io.perigee.client.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a type or member that is public only because other packages of Perigee use it. It is not part of the API, and
 * may change in any version, like everything in {@code io.perigee.client.internal}. The methods of {@code MQAdmin} are
 * part of the API wherever they are implemented.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.CONSTRUCTOR, ElementType.METHOD, ElementType.FIELD})
public @interface Internal
{
}
