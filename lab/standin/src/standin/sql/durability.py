"""Oracle's options for a commit that a crash may undo. The stand-in's commits are durable, so it refuses them."""

from __future__ import annotations

from standin.sql.cursor import TokenCursor
from standin.sql.refusal import refuse
from standin.sql.tokens import TokenKind

COMMIT_PARAMETERS = frozenset({"COMMIT_WAIT", "COMMIT_WRITE", "COMMIT_LOGGING"})


def refuse_commit_nowait(cursor: TokenCursor) -> None:
    """Raise ORA-03001 if the COMMIT statement at the cursor has the option NOWAIT. The cursor does not move."""
    for token in cursor.tokens[cursor.at :]:
        if token.kind is TokenKind.OP and token.value == ";":
            return
        if token.kind is TokenKind.WORD and token.value == "NOWAIT":
            refuse("COMMIT NOWAIT", token.start)
