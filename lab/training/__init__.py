"""Train staff: drills, the yearly exercise, the console, and the papers for an audit."""
