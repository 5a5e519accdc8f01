/** An application that uses its own Aeron beside Perigee. */
package io.perigee.example.aeron;
