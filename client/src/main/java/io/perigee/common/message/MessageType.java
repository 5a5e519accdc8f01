package io.perigee.common.message;

/**
 * The kind of a message, as reported to hooks. A message trace records the ordinal of the constant.
 */
public enum MessageType
{
    /** A message that is delivered at once. */
    Normal_Msg,
    /** A message whose transaction is neither committed nor rolled back yet. */
    Trans_Msg_Half,
    /** The message of a committed transaction. */
    Trans_msg_Commit,
    /** A message that is delivered after a delay. */
    Delay_Msg,
    /** An ordered message; this client does not use this kind. */
    Order_Msg
}
