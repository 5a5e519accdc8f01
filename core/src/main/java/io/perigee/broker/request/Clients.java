package io.perigee.broker.request;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderEncoder;
import org.agrona.MutableDirectBuffer;

/** What a request can ask of the ack stage, which alone writes to clients. */
public interface Clients
{
    /** Of an answer or a part of a notice. */
    int MAX_FRAME_LENGTH = 1024;
    /** Of a character in UTF-8. */
    int MAX_CHARACTER_LENGTH = 3;
    /** Characters of a text of any length that an answer shows. */
    int MAX_SHOWN_LENGTH = 150;

    /** Frames that a session gets without a request, after its answers. Immutable. */
    interface Notice
    {
        /** Write a part as {@link Request#encode} does; the stage fills in the session and its sequence. */
        int encode(int part, MutableDirectBuffer buffer, MessageHeaderEncoder header);

        int partCount();

        /** The notice that takes the place of an earlier one, whose last parts are not sent yet. */
        default Notice after(final Notice earlier, final int unsentParts)
        {
            return this;
        }
    }

    /** An answer that leaves the order of its session, and writes its frames itself. */
    interface LateAnswer
    {
        /** Called in each cycle until it returns true. */
        boolean send(long nowNs);
    }

    /** Queue the answer after the earlier ones of its session, unless that is over. */
    void answer(Request request);

    void answerLater(LateAnswer answer);

    /** Send a notice in the place of the session's last one, unless the session is over. */
    void announce(ClientSession session, Notice notice);

    /** Announce to each session that watches topics. */
    void announceToWatchers(Notice notice);

    /** Send each member of a group its last notice again. */
    void repeatNotices();

    /** End a session; the answers that the transport still takes are sent before. */
    void end(ClientSession session, ErrorCode status);

    /** The start of a text that may not fit a frame. */
    static String shortened(final String text)
    {
        return text.length() > MAX_SHOWN_LENGTH ? text.substring(0, MAX_SHOWN_LENGTH) : text;
    }
}
