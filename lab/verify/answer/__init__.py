"""The answer of `lab verify`: the results, the decision, and their forms for the terminal, the page and programs."""
